package io.tamada.ha.model.internal;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Revision;
import java.util.List;
import java.util.stream.Stream;

/// The writes of one key that a member has seen. A restore brings back a value together with its
/// revision. That tells it from an operator who writes the earlier value again.
///
/// @param current the latest write; empty if the key does not exist
/// @param replaced the earlier ones, newest first
public record KeyVersions(String current, List<String> replaced) {

    static final KeyVersions NONE = new KeyVersions("", List.of());

    /// A write that only another member has seen.
    private static final KeyVersions LATER = new KeyVersions("later", List.of());

    /// Stands for a revision of the content, with which a restore cannot be told from a write.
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

    /// Another DCS has the same revisions for other values. Few bits suffice to tell them apart.
    private static String digest(int hash) {
        return "#" + Integer.toHexString((hash ^ (hash >>> 16)) & 0xffff);
    }

    /// Leaves out the digests, against which a secret in the value could be guessed.
    KeyVersions revisions() {
        return new KeyVersions(
                revision(current), replaced.stream().map(KeyVersions::revision).toList());
    }

    private static String revision(String write) {
        int digest = write.indexOf('#');
        return digest < 0 ? write : write.substring(0, digest);
    }

    /// Notes that another member has seen the current write replaced. Its [#revisions] are not
    /// kept, because a restored DCS uses them again.
    KeyVersions learning(KeyVersions other) {
        return other.revisions().hasReplaced(revisions()) ? followedBy(LATER) : this;
    }

    boolean describes(int hash) {
        return current.endsWith(digest(hash));
    }

    boolean hasReplaced(KeyVersions other) {
        return replaced.contains(other.current) && !other.replaced.contains(current);
    }

    /// A key that is created again may repeat its revisions, so a deletion ends the list.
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
