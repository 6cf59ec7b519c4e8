package io.tamada.node.log;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.JournalEntry;
import io.tamada.operations.journal.EntryCodec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        JournalEntry entry;
        try {
            entry = EntryCodec.read(Json.parse(line));
        } catch (JsonException _) {
            return null;
        }
        return entry == null || entry.sequence() > previous
                ? entry
                : new JournalEntry(
                        previous + 1,
                        entry.at(),
                        entry.seen(),
                        entry.rule(),
                        entry.decision(),
                        entry.because(),
                        entry.outcome(),
                        entry.times(),
                        entry.facts());
    }
}
