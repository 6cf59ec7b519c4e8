package io.tamada.dist.cluster.settings;

import io.tamada.ha.model.ConfigDocument;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One mistake in the file of one member.
///
/// @param path of the setting
record WrongSetting(List<String> path, Kind kind) {
    /// The settings whose value, or whose file's content, differs between real hosts.
    private static final Pattern PER_HOST =
            Pattern.compile("name|connect_address|self_addr|partner_addrs|(ssl_)?(cert|key)_?file");

    enum Kind {
        LEFT_AS_COPIED,
        MISTYPED,
        MISSING,
        STRAY_SPACE
    }

    /// Returns each mistake in each setting. A member that joins ignores `bootstrap`, so all of
    /// that is made wrong at once.
    static Stream<WrongSetting> in(ConfigDocument settings) {
        return paths(List.of(), settings.root())
                .flatMap(path ->
                        Stream.of(Kind.values())
                                .filter(kind ->
                                        kind != Kind.LEFT_AS_COPIED
                                                || PER_HOST.matcher(path.getLast()).matches())
                                .map(kind -> new WrongSetting(path, kind)));
    }

    private static Stream<List<String>> paths(List<String> path, @Nullable Object value) {
        return value instanceof Map<?, ?> section && !path.equals(List.of("bootstrap"))
                ? section.entrySet().stream()
                        .flatMap(entry ->
                                paths(
                                        Stream.concat(
                                                        path.stream(),
                                                        Stream.of(entry.getKey().toString()))
                                                .toList(),
                                        entry.getValue()))
                : Stream.of(path);
    }

    /// Whether the member becomes another one, or leaves its data behind, so that correcting the
    /// file is not enough.
    boolean leavesTraces() {
        return Set.of("scope", "name", "self_addr", "data_dir").contains(path.getLast());
    }

    /// Returns the change to a member's file.
    ///
    /// @param source the file from which that was copied
    ConfigDocument patch(ConfigDocument own, ConfigDocument source) {
        String[] keys = path.toArray(String[]::new);
        Object value =
                switch (kind) {
                    case LEFT_AS_COPIED -> source.at(keys);
                    case MISTYPED -> each(own.at(keys), WrongSetting::mistyped);
                    case MISSING -> null;
                    case STRAY_SPACE -> each(own.at(keys), text -> text + " ");
                };
        Map<String, @Nullable Object> patch = new HashMap<>();
        for (String key : path.reversed()) {
            patch = new HashMap<>();
            patch.put(key, value);
            value = patch;
        }
        return ConfigDocument.of(patch);
    }

    private static Object each(@Nullable Object value, UnaryOperator<String> change) {
        return switch (value) {
            case Map<?, ?> section ->
                    section.entrySet().stream()
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey,
                                            entry -> each(entry.getValue(), change)));
            case List<?> items -> items.stream().map(item -> each(item, change)).toList();
            case null, default -> change.apply(String.valueOf(value));
        };
    }

    /// An address stays on loopback, and an access rule stays valid.
    private static String mistyped(String text) {
        if (text.contains(" ")) {
            return text.replace("127.0.0.0/", "127.0.9.0/");
        }
        return text.startsWith("127.0.0.")
                ? text.replace("127.0.0.", "127.0.9.")
                : text + text.charAt(text.length() - 1);
    }

    @Override
    public String toString() {
        return String.join(".", path) + " " + kind;
    }
}
