package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The content of a PEM file between a `BEGIN` line and its `END` line.
final class PemBlock {

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,64})-----");
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info:([^\r\n]*)");

    private final String label;
    private final @Nullable String encryption;
    private final String base64;

    private PemBlock(String label, String body) {
        Matcher header = DEK_INFO.matcher(body);
        boolean encrypted = header.find();
        this.label = label;
        this.encryption = encrypted ? header.group(1).strip() : null;
        this.base64 = encrypted ? body.substring(header.end()) : body;
    }

    /// The blocks of a file, in order. Text between them is ignored.
    ///
    /// @throws IOException also for a block without an end, as in a half-written file
    static List<PemBlock> readAll(Path file) throws IOException {
        String text = new String(content(file), StandardCharsets.ISO_8859_1);
        List<PemBlock> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            String label = begin.group(1);
            String endLine = "-----END " + label + "-----";
            int end = text.indexOf("-----", begin.end());
            if (end < 0 || !text.startsWith(endLine, end)) {
                throw new IOException(file + ": its " + label + " block has no END line");
            }
            blocks.add(new PemBlock(label, text.substring(begin.end(), end)));
            position = end + endLine.length();
        }
        return blocks;
    }

    /// The bytes of a file, unless it is too large to be PEM.
    static byte[] content(Path file) throws IOException {
        try {
            return InputReader.bytes(file);
        } catch (InputReader.Refused e) {
            throw new IOException(file + ": is " + Errors.text(e) + "; expected PEM", e);
        }
    }

    String label() {
        return label;
    }

    /// The value of the `DEK-Info` header; null without one.
    @Nullable String encryption() {
        return encryption;
    }

    /// @throws IllegalArgumentException when the block is not Base64
    byte[] bytes() {
        return Base64.getMimeDecoder().decode(base64);
    }
}
