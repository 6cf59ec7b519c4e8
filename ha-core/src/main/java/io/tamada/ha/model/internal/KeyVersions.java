package io.tamada.ha.model.internal;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Revision;
import java.util.List;
import java.util.stream.Stream;

/// The versions of one DCS key that a member has seen. Restoring the DCS from a backup brings back
/// a value together with its old revision, which distinguishes a restore from an operator who
/// writes the earlier value again.
///
/// @param current the latest write; empty if the key does not exist
/// @param replaced the earlier ones, newest first
public record KeyVersions(String current, List<String> replaced) {

    static final KeyVersions NONE = new KeyVersions("", List.of());

    /// A placeholder for a later version that only another member has seen.
    private static final KeyVersions LATER = new KeyVersions("later", List.of());

    /// A placeholder for a revision that is a digest of the value. Such a revision cannot
    /// distinguish a restore from a new write.
    private static final String UNCOUNTED = "uncounted";

    private static final int REPLACED_MAX = 32;

    public KeyVersions {
        replaced = replaced.stream().limit(REPLACED_MAX).toList();
    }

    static KeyVersions of(Revision revision, int hash) {
        return revision.equals(ClusterView.ABSENT)
                ? NONE
                : new KeyVersions(
                        (revision.isOfContent() ? UNCOUNTED : revision.value()) + digest(hash),
                        List.of());
    }

    /// Returns a short digest of the value, because another DCS can have the same revisions for
    /// other values. A few bits are enough to distinguish them.
    private static String digest(int hash) {
        return "#" + Integer.toHexString((hash ^ (hash >>> 16)) & 0xffff);
    }

    /// Returns a copy without the digests, which could be used to guess a secret in the value.
    KeyVersions withoutDigests() {
        return new KeyVersions(
                revision(current), replaced.stream().map(KeyVersions::revision).toList());
    }

    private static String revision(String write) {
        int digest = write.indexOf('#');
        return digest < 0 ? write : write.substring(0, digest);
    }

    /// Marks the current version as replaced if another member has seen it replaced. That member's
    /// [#withoutDigests] are not kept, because a restored DCS uses them again.
    KeyVersions mergedWith(KeyVersions other) {
        return other.withoutDigests().hasReplaced(withoutDigests()) ? followedBy(LATER) : this;
    }

    boolean describes(int hash) {
        return current.endsWith(digest(hash));
    }

    boolean hasReplaced(KeyVersions other) {
        return replaced.contains(other.current) && !other.replaced.contains(current);
    }

    /// Returns these versions with `next` as the current one. A deletion clears the list, because a
    /// key that is created again may repeat its revisions.
    KeyVersions followedBy(KeyVersions next) {
        if (next.current.isEmpty() || current.isEmpty() || next.current.startsWith(UNCOUNTED)) {
            return next;
        }
        return new KeyVersions(
                next.current,
                Stream.concat(Stream.of(current), replaced.stream())
                        .filter(write -> !write.equals(next.current))
                        .toList());
    }
}
