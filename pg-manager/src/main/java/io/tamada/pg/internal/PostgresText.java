package io.tamada.pg.internal;

import io.tamada.ha.limits.Input;
import io.tamada.io.file.InputReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The content of a text file of PostgreSQL or libpq, such as `pg_hba.conf`.
///
/// Such a file has no defined encoding. Its syntax is ASCII, everything else is compared as bytes,
/// and only a line feed ends a line. Lines are decoded as UTF-8, which the agent uses for its own
/// values, so other bytes [are garbled][Input#isGarbled]. An edit therefore never writes decoded
/// text back: unchanged lines keep their original bytes.
public final class PostgresText {

    public static final PostgresText EMPTY = of("");

    private final byte[] bytes;

    private PostgresText(byte[] bytes) {
        this.bytes = bytes;
    }

    public static PostgresText of(String text) {
        return new PostgresText(text.getBytes(StandardCharsets.UTF_8));
    }

    /// @throws InputReader.Refused if the file has too many bytes or lines
    public static PostgresText read(Path file) throws IOException {
        try {
            return new PostgresText(InputReader.bytes(file)).checked(file + " is");
        } catch (InputReader.Refused _) {
            throw tooLarge(file + " is");
        }
    }

    private PostgresText checked(String subject) throws InputReader.Refused {
        int lines = 0;
        for (int start = 0; start < bytes.length; start = next(start)) {
            lines++;
        }
        if (lines > Input.LINES_MAX || bytes.length > Input.BYTES_MAX) {
            throw tooLarge(subject);
        }
        return this;
    }

    private static InputReader.Refused tooLarge(String subject) {
        return new InputReader.Refused(
                "%s too large; the limit is %d bytes and %d lines"
                        .formatted(subject, Input.BYTES_MAX, Input.LINES_MAX));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// Returns the lines without their line terminators.
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (int start = 0; start < bytes.length; start = next(start)) {
            lines.add(line(start));
        }
        return lines;
    }

    /// Returns a copy in which every line is replaced by the result of a function, or removed if
    /// that is null.
    public PostgresText edited(Function<String, @Nullable String> edit) {
        ByteArrayOutputStream result = new ByteArrayOutputStream(bytes.length);
        for (int start = 0; start < bytes.length; start = next(start)) {
            String line = line(start);
            String wanted = edit.apply(line);
            if (line.equals(wanted)) {
                result.write(bytes, start, next(start) - start);
            } else if (wanted != null) {
                result.writeBytes((wanted + "\n").getBytes(StandardCharsets.UTF_8));
            }
        }
        return new PostgresText(result.toByteArray());
    }

    /// Returns this text with another after it, which begins on a new line.
    ///
    /// @throws InputReader.Refused if the result could not be [read][#read] again
    public PostgresText followedBy(PostgresText other) throws InputReader.Refused {
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        result.writeBytes(bytes);
        if (bytes.length > 0 && bytes[bytes.length - 1] != '\n') {
            result.write('\n');
        }
        result.writeBytes(other.bytes);
        return new PostgresText(result.toByteArray()).checked("the file would be");
    }

    private String line(int start) {
        int end = next(start);
        while (end > start && (bytes[end - 1] == '\n' || bytes[end - 1] == '\r')) {
            end--;
        }
        return new String(bytes, start, end - start, StandardCharsets.UTF_8);
    }

    /// Returns where the next line starts.
    private int next(int start) {
        int end = start;
        while (end < bytes.length && bytes[end] != '\n') {
            end++;
        }
        return Math.min(end + 1, bytes.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PostgresText that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
