package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A configuration tree with the source location of each element.
///
/// @param source the source of the whole document
/// @param document the tree
/// @param locations the locations by path; list elements are identified by their index
public record LocatedDocument(
        SourceLocation source,
        ConfigDocument document,
        Map<List<String>, EntryLocation> locations) {

    /// The start locations of a key and its value. For a list element, both are the element's
    /// location.
    public record EntryLocation(SourceLocation key, SourceLocation value) {}

    public LocatedDocument {
        locations = Map.copyOf(locations);
    }

    public static LocatedDocument empty(SourceLocation source) {
        return new LocatedDocument(source, ConfigDocument.EMPTY, Map.of());
    }

    /// Returns the location of the value at a path. For a missing path, returns the location of its
    /// nearest ancestor's key.
    public SourceLocation locationOf(List<String> path) {
        EntryLocation exact = locations.get(path);
        return exact != null ? exact.value() : keyLocationOf(path);
    }

    /// Returns the location of the key at a path. For a missing path, returns the location of its
    /// nearest ancestor's key.
    public SourceLocation keyLocationOf(List<String> path) {
        for (int length = path.size(); length > 0; length--) {
            EntryLocation spot = locations.get(path.subList(0, length));
            if (spot != null) {
                return spot.key();
            }
        }
        return source;
    }

    /// Returns this tree with a patch applied, as in [ConfigDocument#patched].
    public LocatedDocument patched(LocatedDocument patch) {
        Map<List<String>, EntryLocation> merged = new HashMap<>(locations);
        merged.putAll(patch.locations);
        SourceLocation whole = document.root().isEmpty() ? patch.source : source;
        return new LocatedDocument(whole, document.patched(patch.document), merged);
    }
}
