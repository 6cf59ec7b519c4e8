package io.tamada.dcs.kubernetes;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// An immutable cache of the objects of one kind, updated from lists, the watch and write
/// responses. These can arrive out of order, so the newest version of each object is kept.
///
/// @param completeVersion every change up to this version is known
record ObjectCache(long completeVersion, Map<String, KubeObject> objects) {

    static final ObjectCache EMPTY = new ObjectCache(0, Map.of());

    ObjectCache {
        objects = Map.copyOf(objects);
    }

    /// Applies a list of all objects at a version. A list older than the watch is ignored, and
    /// objects newer than the list are kept.
    ObjectCache withList(long version, Collection<KubeObject> all) {
        if (version < completeVersion) {
            return this;
        }
        Map<String, KubeObject> next = new HashMap<>();
        objects.values().stream()
                .filter(known -> known.version() > version)
                .forEach(known -> next.put(known.name(), known));
        all.forEach(found -> next.merge(found.name(), found, ObjectCache::newer));
        return new ObjectCache(version, next);
    }

    /// Applies a watch event for a created or changed object.
    ObjectCache changed(KubeObject object) {
        return withObject(object).upTo(object.version());
    }

    /// Applies a watch event for a deleted object, whose version is that of the deletion.
    ObjectCache deleted(KubeObject object) {
        KubeObject known = objects.get(object.name());
        if (known == null || known.version() > object.version()) {
            return upTo(object.version());
        }
        Map<String, KubeObject> next = new HashMap<>(objects);
        next.remove(object.name());
        return new ObjectCache(Math.max(completeVersion, object.version()), next);
    }

    /// Records that the watch has delivered all changes up to a version.
    ObjectCache upTo(long version) {
        return version <= completeVersion ? this : new ObjectCache(version, objects);
    }

    /// Applies an object from a response. If it is not cached although all changes up to its
    /// version are known, it has since been deleted.
    ObjectCache withObject(KubeObject object) {
        KubeObject known = objects.get(object.name());
        boolean outdated =
                known == null
                        ? object.version() <= completeVersion
                        : object.version() <= known.version();
        if (outdated) {
            return this;
        }
        Map<String, KubeObject> next = new HashMap<>(objects);
        next.put(object.name(), object);
        return new ObjectCache(completeVersion, next);
    }

    /// Returns the highest version among the cached objects. Deletions are not included.
    long newest() {
        return objects.values().stream().mapToLong(KubeObject::version).max().orElse(0);
    }

    private static KubeObject newer(KubeObject a, KubeObject b) {
        return a.version() >= b.version() ? a : b;
    }
}
