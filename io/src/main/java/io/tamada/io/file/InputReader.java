package io.tamada.io.file;

import io.tamada.ha.limits.Input;
import io.tamada.ha.model.internal.Errors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads what people give to the programs: files, pipes and answers.
///
/// A pipe or a device has no size that could be asked first, so reading stops at the limit. Text is
/// UTF-8 in every locale, and is refused if it is not: a replaced character would be stored as if
/// it had been meant.
public final class InputReader {

    /// Thrown for input that can be read but not used. The message says why, without the source.
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        public Refused(String message) {
            super(message);
        }
    }

    private InputReader() {}

    /// @throws Refused if the file is too large
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return bytes(in);
        }
    }

    private static byte[] bytes(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Input.BYTES_MAX + 1);
        checkSize(bytes.length);
        return bytes;
    }

    /// @throws Refused if the file is too large or not UTF-8
    public static String text(Path file) throws IOException {
        return decoded(bytes(file));
    }

    /// Reads a small binary file that nobody has named, so a refusal does.
    ///
    /// @throws Refused if the file is too large
    public static byte[] storedBytes(Path file) throws IOException {
        try {
            return bytes(file);
        } catch (Refused e) {
            throw new Refused(file + " is " + Errors.text(e));
        }
    }

    /// Reads a file that a program of ours has written. Nobody has named it, so a refusal does.
    ///
    /// @throws Refused if the file is too large or not UTF-8, or has too many lines
    public static String stored(Path file) throws IOException {
        try {
            String text = text(file);
            if (text.lines().count() > Input.LINES_MAX) {
                throw new Refused("too large; the limit is " + Input.LINES_MAX + " lines");
            }
            return text;
        } catch (Refused e) {
            throw new Refused(file + " is " + Errors.text(e));
        }
    }

    /// Reads the rest of a stream.
    ///
    /// @throws Refused if it is too large or not UTF-8
    public static String text(InputStream in) throws IOException {
        return decoded(bytes(in));
    }

    /// Reads one line and nothing beyond it.
    ///
    /// @return the line without its end; null at the end of the stream
    /// @throws Refused if it is too large or not UTF-8
    public static @Nullable String line(InputStream in) throws IOException {
        int next = in.read();
        if (next < 0) {
            return null;
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (; next >= 0 && next != '\n'; next = in.read()) {
            line.write(next);
            checkSize(line.size());
        }
        String text = decoded(line.toByteArray());
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    private static void checkSize(int bytes) throws Refused {
        if (bytes > Input.BYTES_MAX) {
            throw new Refused("too large; the limit is " + Input.BYTES_MAX + " bytes");
        }
    }

    private static String decoded(byte[] bytes) throws Refused {
        // A strict decoder needs twice the memory.
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (Input.isGarbled(text) && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw new Refused("not valid UTF-8; convert it to UTF-8");
        }
        return text;
    }
}
