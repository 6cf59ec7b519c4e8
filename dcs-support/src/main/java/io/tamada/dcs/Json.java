package io.tamada.dcs;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.internal.Errors;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between JSON text and plain trees.
///
/// A tree consists of [Map] (in document order), [List], [String], [Long], [BigInteger], [Double],
/// [Boolean] and null. Integers stay integers: `1` never becomes `1.0`.
public final class Json {

    /// The maximum length of a document, in characters.
    public static final int LENGTH_MAX = Input.BYTES_MAX;

    /// The maximum nesting depth of a document. Trees are walked recursively, on a small stack.
    public static final int DEPTH_MAX = 64;

    /// Integers with more digits are rejected, because converting them takes too long.
    private static final int DIGITS_MAX = 1000;

    private final JsonReader in;
    private final int valuesMax;
    private final boolean uniqueKeys;
    private int values;

    private Json(JsonReader in, int valuesMax, boolean uniqueKeys) {
        this.uniqueKeys = uniqueKeys;
        this.in = in;
        this.valuesMax = valuesMax;
    }

    /// Parses a text that contains exactly one JSON value. If a name occurs twice, the last value
    /// is used.
    ///
    /// @throws JsonException if the text is not strictly valid JSON; the message gives the position
    public static @Nullable Object parse(String text) {
        return parse(text, Input.VALUES_MAX, false);
    }

    private static @Nullable Object parse(String text, int valuesMax, boolean uniqueKeys) {
        if (text.length() > LENGTH_MAX) {
            throw new JsonException(
                    "JSON: "
                            + text.length()
                            + " characters exceed the limit of "
                            + LENGTH_MAX
                            + " characters");
        }
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(DEPTH_MAX);
        try {
            Object value = new Json(reader, valuesMax, uniqueKeys).value();
            if (reader.peek() != JsonToken.END_DOCUMENT) {
                throw new JsonException("JSON: more than one value");
            }
            return value;
        } catch (EOFException e) {
            throw new JsonException("JSON: unexpected end of input at " + reader.getPath(), e);
        } catch (MalformedJsonException e) {
            throw new JsonException("JSON: " + firstLine(e), e);
        } catch (IOException | JsonParseException | IllegalStateException e) {
            throw new JsonException("JSON: invalid syntax at " + reader.getPath(), e);
        }
    }

    /// Parses a text that contains one JSON object.
    ///
    /// @throws JsonException as [#parse(String)] does, and if the value is not an object
    public static Map<String, @Nullable Object> parseObject(String text) {
        return parseObject(text, Input.VALUES_MAX);
    }

    /// Like [#parseObject(String)], with another limit on the number of values.
    public static Map<String, @Nullable Object> parseObject(String text, int valuesMax) {
        return asObject(parse(text, valuesMax, false));
    }

    /// Like [#parseObject(String, int)], for a text that a person has edited. A key that appears
    /// twice in an object is an error.
    public static Map<String, @Nullable Object> parseWithUniqueKeys(String text, int valuesMax) {
        return asObject(parse(text, valuesMax, true));
    }

    private static Map<String, @Nullable Object> asObject(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            @SuppressWarnings("unchecked") // names are strings: see object()
            Map<String, @Nullable Object> typed = (Map<String, @Nullable Object>) map;
            return typed;
        }
        throw new JsonException("JSON: an object was expected, not " + kind(value));
    }

    /// Returns the name of a value's JSON type, for messages.
    public static String kind(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case Map<?, ?> _ -> "an object";
            case List<?> _ -> "a list";
            case CharSequence _ -> "a string";
            case Number _ -> "a number";
            case Boolean _ -> "a boolean";
            default -> value.getClass().getSimpleName();
        };
    }

    /// Serializes a tree without spaces and with non-ASCII characters escaped, as Patroni writes to
    /// the DCS.
    ///
    /// @throws IllegalArgumentException if the tree contains an unsupported type
    public static String compact(@Nullable Object tree) {
        return new JsonPrinter(",", ":").print(tree);
    }

    /// Serializes a tree with a space after `,` and `:` and with non-ASCII characters escaped, as
    /// Patroni's REST API does.
    ///
    /// @throws IllegalArgumentException if the tree contains an unsupported type
    public static String spaced(@Nullable Object tree) {
        return new JsonPrinter(", ", ": ").print(tree);
    }

    private @Nullable Object value() throws IOException {
        if (++values > valuesMax) {
            throw new JsonException("JSON: too many values; the limit is " + valuesMax + " values");
        }
        return switch (in.peek()) {
            case BEGIN_OBJECT -> object();
            case BEGIN_ARRAY -> list();
            case STRING -> in.nextString();
            case NUMBER -> number();
            case BOOLEAN -> in.nextBoolean();
            case NULL -> {
                in.nextNull();
                yield null;
            }
            case NAME, END_OBJECT, END_ARRAY, END_DOCUMENT ->
                    throw new JsonException("JSON: a value was expected at " + in.getPath());
        };
    }

    private Map<String, @Nullable Object> object() throws IOException {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            if (uniqueKeys && map.containsKey(name)) {
                throw new JsonException(
                        "JSON: the key %s appears twice; remove one of them"
                                .formatted(in.getPath().substring("$.".length())));
            }
            map.put(name, value());
        }
        in.endObject();
        return map;
    }

    private List<@Nullable Object> list() throws IOException {
        List<@Nullable Object> list = new ArrayList<>();
        in.beginArray();
        while (in.hasNext()) {
            list.add(value());
        }
        in.endArray();
        return list;
    }

    private Number number() throws IOException {
        String text = in.nextString();
        if (isReal(text)) {
            double value = Double.parseDouble(text);
            if (Double.isInfinite(value)) {
                throw new JsonException(
                        "JSON: the number at " + in.getPreviousPath() + " is too large");
            }
            return value;
        }
        if (text.length() <= 18) {
            return Long.valueOf(text);
        }
        if (text.length() > DIGITS_MAX) {
            throw new JsonException(
                    "JSON: the number at "
                            + in.getPreviousPath()
                            + " has more than "
                            + DIGITS_MAX
                            + " digits");
        }
        BigInteger value = new BigInteger(text);
        return value.bitLength() < Long.SIZE ? (Number) value.longValue() : value;
    }

    private static boolean isReal(String text) {
        return text.indexOf('.') >= 0 || text.indexOf('e') >= 0 || text.indexOf('E') >= 0;
    }

    private static String firstLine(Exception e) {
        String message = Errors.text(e);
        int end = message.indexOf('\n');
        return end < 0 ? message : message.substring(0, end);
    }
}
