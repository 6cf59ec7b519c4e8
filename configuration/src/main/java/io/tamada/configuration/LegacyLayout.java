package io.tamada.configuration;

import io.tamada.configuration.LocatedDocument.EntryLocation;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Moves settings from their legacy locations to the current ones, unless those are already set.
final class LegacyLayout {

    private static final List<String> USE_REWIND = List.of("postgresql", "use_pg_rewind");

    private record Move(List<String> from, List<String> to) {}

    private static final Move SUPERUSER =
            move("postgresql.superuser", "postgresql.authentication.superuser");
    private static final Move REWIND_USER =
            move("postgresql.pg_rewind", "postgresql.authentication.rewind");
    private static final List<Move> MOVES =
            List.of(
                    SUPERUSER,
                    move("postgresql.replication", "postgresql.authentication.replication"),
                    REWIND_USER,
                    move("postgresql.name", "name"));

    private static Move move(String from, String to) {
        return new Move(List.of(from.split("\\.")), List.of(to.split("\\.")));
    }

    private LegacyLayout() {}

    /// Returns the settings in the current layout, keeping their source locations.
    ///
    /// @param stores the section names of the available DCS providers
    static LocatedDocument toCurrentLayout(LocatedDocument given, Set<String> stores) {
        LocatedDocument result = given;
        for (String outer : stores) {
            for (String inner : stores) {
                result = unnested(result, outer, inner);
            }
        }
        boolean rewinds =
                at(given, REWIND_USER.from()) != null
                        && at(given, List.of("postgresql", "authentication")) == null;
        for (Move move : MOVES) {
            if (move.to().size() == 1 || at(given, move.from()) instanceof Map) {
                result = moved(result, move);
            }
        }
        if (at(given, REWIND_USER.from()) instanceof Map<?, ?> user
                && at(result, SUPERUSER.to()) == null) {
            // pg_rewind needed a superuser when this layout was in use.
            ConfigDocument both = result.document().patched(tree(SUPERUSER.to(), user));
            result = new LocatedDocument(result.source(), both, result.locations());
        }
        return rewinds && at(result, USE_REWIND) == null
                ? new LocatedDocument(
                        result.source(),
                        result.document().patched(tree(USE_REWIND, true)),
                        result.locations())
                : result;
    }

    /// In the legacy layout, a DCS that discovers the servers of another DCS was nested in that
    /// section and shared its other settings.
    private static LocatedDocument unnested(LocatedDocument given, String outer, String inner) {
        if (!(at(given, List.of(outer, inner)) instanceof Map<?, ?>)) {
            return given;
        }
        LocatedDocument result = moved(given, new Move(List.of(outer, inner), List.of(inner)));
        for (String key : result.document().section(outer).root().keySet()) {
            result = moved(result, new Move(List.of(outer, key), List.of(inner, key)));
        }
        return new LocatedDocument(
                result.source(),
                result.document().patched(tree(List.of(outer), null)),
                result.locations());
    }

    private static @Nullable Object at(LocatedDocument given, List<String> path) {
        return given.document().at(path.toArray(String[]::new));
    }

    private static LocatedDocument moved(LocatedDocument given, Move move) {
        Object value = at(given, move.from());
        if (value == null || at(given, move.to()) != null) {
            return given;
        }
        ConfigDocument document =
                given.document().patched(tree(move.to(), value)).patched(tree(move.from(), null));
        Map<List<String>, EntryLocation> spots = new HashMap<>();
        given.locations()
                .forEach((path, spot) -> {
                    boolean inside =
                            path.size() >= move.from().size()
                                    && path.subList(0, move.from().size()).equals(move.from());
                    List<String> now = path;
                    if (inside) {
                        now = new ArrayList<>(move.to());
                        now.addAll(path.subList(move.from().size(), path.size()));
                    }
                    spots.put(now, spot);
                });
        return new LocatedDocument(given.source(), document, spots);
    }

    /// Returns a document that contains only this value at this path.
    static ConfigDocument tree(List<String> path, @Nullable Object value) {
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        root.put(
                path.getFirst(),
                path.size() == 1 ? value : tree(path.subList(1, path.size()), value).root());
        return ConfigDocument.of(root);
    }
}
