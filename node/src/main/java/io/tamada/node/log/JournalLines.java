package io.tamada.node.log;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.JournalEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the files of [JournalFile]. A truncated line, for example after a crash, is skipped.
final class JournalLines {

    /// Limits how much of a file is read, to keep startup fast.
    private static final int BYTES_MAX = 4_000_000;

    private JournalLines() {}

    /// Returns the newest lines, oldest first: those of the file and, if it has too few, those of
    /// the file before it. A file that cannot be read has none.
    static List<String> newest(Path file, int most) {
        List<String> lines = new ArrayList<>(lines(file));
        if (lines.size() < most) {
            lines.addAll(0, lines(file.resolveSibling(file.getFileName() + ".1")));
        }
        return List.copyOf(lines.subList(Math.max(0, lines.size() - most), lines.size()));
    }

    /// Parses the lines, and makes their sequence numbers increase. A run that could not read the
    /// file has numbered its entries from 1 again.
    static List<JournalEntry> entries(List<String> lines) {
        List<JournalEntry> result = new ArrayList<>();
        for (String line : lines) {
            JournalEntry entry = entry(line, result.isEmpty() ? 0 : result.getLast().sequence());
            if (entry != null) {
                result.add(entry);
            }
        }
        return List.copyOf(result);
    }

    private static List<String> lines(Path file) {
        try {
            return tail(file).lines().toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String tail(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, in.length() - BYTES_MAX);
            byte[] bytes = new byte[(int) (in.length() - from)];
            in.seek(from);
            in.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /// Whether the last line has no newline, which means that its writer was interrupted.
    static boolean endsTruncated(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            if (in.length() == 0) {
                return false;
            }
            in.seek(in.length() - 1);
            return in.read() != '\n';
        }
    }

    private static @Nullable JournalEntry entry(String line, long previous) {
        try {
            return Json.parse(line) instanceof Map<?, ?> map ? entry(map, previous) : null;
        } catch (JsonException | DateTimeException e) {
            return null;
        }
    }

    private static JournalEntry entry(Map<?, ?> map, long previous) {
        List<String> because =
                map.get("because") instanceof List<?> list
                        ? list.stream().map(String::valueOf).toList()
                        : List.of();
        Map<String, String> facts = new HashMap<>();
        if (map.get("facts") instanceof Map<?, ?> stored) {
            stored.forEach((key, value) -> facts.put(String.valueOf(key), String.valueOf(value)));
        }
        return new JournalEntry(
                Math.max(previous + 1, map.get("sequence") instanceof Number n ? n.longValue() : 0),
                Instant.parse(text(map, "at")),
                text(map, "seen"),
                text(map, "rule"),
                text(map, "decision"),
                because,
                text(map, "outcome"),
                map.get("times") instanceof Number n ? n.intValue() : 1,
                facts);
    }

    private static String text(Map<?, ?> map, String key) {
        return Objects.toString(map.get(key), "");
    }
}
