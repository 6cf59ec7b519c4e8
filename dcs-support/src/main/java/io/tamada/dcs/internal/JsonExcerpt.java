package io.tamada.dcs.internal;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.tamada.dcs.Json;
import io.tamada.dcs.KeyPaths;
import io.tamada.ha.limits.Input;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.Predicate;

/// Copies the wanted parts of a JSON document that may be too large to keep in memory. Only the
/// copied parts count towards [Json#LENGTH_MAX].
public final class JsonExcerpt {

    /// The directories of the cluster's keys, which etcd's v2 API lists like keys.
    private static final Set<String> DIRECTORIES = Set.of("members", "optime");

    private final JsonReader in;
    private final StringBuilder out = new StringBuilder();
    private final String keyField;
    private final Predicate<String> isWanted;

    /// The characters read since the last token, unless that is being skipped.
    private long pending;

    private boolean skipping;

    private JsonExcerpt(Reader source, String keyField, Predicate<String> isWanted) {
        this.keyField = keyField;
        this.isWanted = isWanted;
        in =
                new JsonReader(
                        new FilterReader(source) {
                            @Override
                            public int read(char[] buffer, int offset, int length)
                                    throws IOException {
                                checkSize();
                                int read = super.read(buffer, offset, length);
                                pending += skipping ? 0 : read;
                                return read;
                            }
                        });
        in.setStrictness(Strictness.STRICT);
    }

    /// Returns a listing of a DCS without the keys that other clients keep below the prefix.
    ///
    /// @param keyField the field of each entry that has its path, and precedes its value
    public static String ownKeys(InputStream listing, String keyField, String prefix)
            throws IOException {
        JsonExcerpt excerpt =
                new JsonExcerpt(
                        new InputStreamReader(listing, StandardCharsets.UTF_8),
                        keyField,
                        path -> !path.startsWith(prefix) || isOwn(path.substring(prefix.length())));
        var _ = excerpt.value(0);
        return excerpt.end();
    }

    private static boolean isOwn(String key) {
        return KeyPaths.parse(key) != null
                || key.equals(KeyPaths.LEGACY_OPTIME)
                || DIRECTORIES.contains(key);
    }

    /// Returns an object with only these fields.
    public static String fields(String object, Set<String> names) throws IOException {
        JsonExcerpt excerpt = new JsonExcerpt(new StringReader(object), "", _ -> true);
        // Skipping a level takes a few bytes of the heap, and none of the stack.
        excerpt.in.setNestingLimit(Input.KEY_VALUES_MAX);
        if (excerpt.in.peek() != JsonToken.BEGIN_OBJECT) {
            throw new IOException("an object was expected");
        }
        var _ = excerpt.object(0, names::contains);
        return excerpt.end();
    }

    private String end() throws IOException {
        checkSize();
        if (in.peek() != JsonToken.END_DOCUMENT) {
            throw new IOException("more than one JSON value");
        }
        return out.toString();
    }

    private void checkSize() throws IOException {
        if (out.length() + pending > Json.LENGTH_MAX) {
            throw new IOException("the response is larger than " + Json.LENGTH_MAX + " bytes");
        }
    }

    /// @return false for an entry that is not wanted
    private boolean value(int depth) throws IOException {
        if (depth > Json.DEPTH_MAX) {
            throw new IOException("the response is nested deeper than " + Json.DEPTH_MAX);
        }
        pending = 0;
        switch (in.peek()) {
            case BEGIN_OBJECT -> {
                return object(depth, _ -> true);
            }
            case BEGIN_ARRAY -> list(depth);
            case STRING -> out.append(Json.compact(in.nextString()));
            case NUMBER -> out.append(in.nextString());
            case BOOLEAN -> out.append(in.nextBoolean());
            default -> {
                in.nextNull();
                out.append("null");
            }
        }
        pending = 0;
        return true;
    }

    private boolean object(int depth, Predicate<String> hasField) throws IOException {
        boolean wanted = true;
        String separator = "";
        in.beginObject();
        out.append('{');
        while (in.hasNext()) {
            String name = in.nextName();
            if (!wanted || !hasField.test(name)) {
                skipping = true;
                in.skipValue();
                skipping = false;
                pending = 0;
                continue;
            }
            out.append(separator).append(Json.compact(name)).append(':');
            separator = ",";
            if (name.equals(keyField) && in.peek() == JsonToken.STRING) {
                String path = in.nextString();
                out.append(Json.compact(path));
                wanted = isWanted.test(path);
            } else {
                var _ = value(depth + 1);
            }
        }
        in.endObject();
        out.append('}');
        return wanted;
    }

    private void list(int depth) throws IOException {
        String separator = "";
        in.beginArray();
        out.append('[');
        while (in.hasNext()) {
            int start = out.length();
            out.append(separator);
            if (value(depth + 1)) {
                separator = ",";
            } else {
                out.setLength(start);
            }
        }
        in.endArray();
        out.append(']');
    }
}
