package io.tamada.dcs.internal;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.ToNumberPolicy;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds Tamada's own JSON documents to records.
///
/// A component `leaseTtlMs` is the field `lease_ttl_ms`. An enum constant is its name in lower
/// case, an [Instant] is ISO 8601, an [Lsn] is a number, and a [MemberName] or [SystemId] a string.
///
/// Reading ignores unknown fields and converts no types. A field may be missing or null only if its
/// component is an `Optional`, so a field that is added to a released document must be one.
///
/// The first use loads about 400 classes, so `tamadactl list` does not bind.
public final class JsonBinding {

    private static final Gson GSON =
            new GsonBuilder()
                    .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
                    .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
                    .registerTypeAdapterFactory(new Values())
                    .enableComplexMapKeySerialization()
                    .serializeNulls()
                    .disableJdkUnsafe()
                    .create();

    private JsonBinding() {}

    /// Returns the fields of a record as a tree for [Json], in the order of its components.
    public static Map<String, @Nullable Object> write(Record value) {
        return plain(GSON.toJsonTree(value).getAsJsonObject());
    }

    /// Like [#write], without the record's own fields that are null.
    public static Map<String, @Nullable Object> writeWithoutNulls(Record value) {
        Map<String, @Nullable Object> fields = write(value);
        fields.values().removeIf(Objects::isNull);
        return fields;
    }

    /// Reads a record from a JSON text.
    ///
    /// @throws JsonException if the text is not JSON, or as [#read] does
    public static <T extends Record> T parse(String text, Class<T> type) {
        return read(Json.parse(text), type);
    }

    /// Reads a record from a tree of [Json].
    ///
    /// @throws JsonException if a field is missing or invalid
    public static <T extends Record> T read(@Nullable Object tree, Class<T> type) {
        JsonElement element = GSON.toJsonTree(tree);
        check(element, type, "$");
        try {
            return GSON.fromJson(element, type);
        } catch (RuntimeException _) {
            // Gson's message would quote the values, which may be secret.
            throw new JsonException("JSON: a value of " + type.getSimpleName() + " is not valid");
        }
    }

    /// Refuses what Gson would accept: a missing field, a null, and a value of another type. Gives
    /// a missing `Optional` the value null, because Gson calls no adapter for a missing field.
    private static void check(JsonElement value, Type type, String path) {
        Class<?> raw = TypeToken.get(type).getRawType();
        if (raw == Optional.class) {
            if (!value.isJsonNull()) {
                check(value, argument(type, 0), path);
            }
        } else if (raw == boolean.class || raw == Boolean.class) {
            expect(value instanceof JsonPrimitive flag && flag.isBoolean(), path, "a boolean");
        } else if (raw == int.class || raw == Integer.class) {
            expect(isInteger(value) && value.getAsLong() == value.getAsInt(), path, "an integer");
        } else if (raw == long.class || raw == Long.class || raw == Lsn.class) {
            expect(isInteger(value), path, "an integer");
        } else if (raw == double.class || raw == Double.class) {
            expect(value instanceof JsonPrimitive number && number.isNumber(), path, "a number");
        } else if (Collection.class.isAssignableFrom(raw)) {
            expect(value.isJsonArray(), path, "a list");
            value.getAsJsonArray().forEach(item -> check(item, argument(type, 0), path + "[]"));
        } else if (Map.class.isAssignableFrom(raw)) {
            expect(value.isJsonObject(), path, "an object");
            for (JsonElement item : value.getAsJsonObject().asMap().values()) {
                check(item, argument(type, 1), path + ".*");
            }
        } else if (raw.isRecord() && raw != MemberName.class && raw != SystemId.class) {
            expect(value.isJsonObject(), path, "an object");
            for (RecordComponent component : raw.getRecordComponents()) {
                String name = fieldName(component);
                JsonElement field =
                        value.getAsJsonObject()
                                .asMap()
                                .computeIfAbsent(name, _ -> JsonNull.INSTANCE);
                check(field, component.getGenericType(), path + "." + name);
            }
        } else if (raw != Object.class) {
            expect(value instanceof JsonPrimitive text && text.isString(), path, "a string");
        }
    }

    private static boolean isInteger(JsonElement value) {
        return value instanceof JsonPrimitive number
                && number.isNumber()
                && (number.getAsNumber() instanceof Long
                        || number.getAsNumber() instanceof Integer);
    }

    private static void expect(boolean fits, String path, String expected) {
        if (!fits) {
            throw new JsonException("JSON: " + expected + " was expected at " + path);
        }
    }

    private static String fieldName(RecordComponent component) {
        return component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
    }

    private static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }

    /// Converts an object from Gson's tree to that of [Json].
    private static Map<String, @Nullable Object> plain(JsonObject object) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        object.asMap().forEach((name, value) -> fields.put(name, plain(value)));
        return fields;
    }

    private static @Nullable Object plain(JsonElement element) {
        return switch (element) {
            case JsonObject object -> plain(object);
            case JsonArray array -> array.asList().stream().map(JsonBinding::plain).toList();
            case JsonPrimitive flag when flag.isBoolean() -> flag.getAsBoolean();
            case JsonPrimitive number when number.isNumber() -> number.getAsNumber();
            case JsonPrimitive text -> text.getAsString();
            default -> null;
        };
    }

    /// Returns an adapter that gives a type the JSON form of another.
    private static <T, S> TypeAdapter<T> as(
            TypeAdapter<S> form, Function<T, @Nullable S> write, Function<S, T> read) {
        return new TypeAdapter<>() {
            @Override
            public void write(JsonWriter out, @Nullable T value) throws IOException {
                form.write(out, value == null ? null : write.apply(value));
            }

            @Override
            public T read(JsonReader in) throws IOException {
                return read.apply(form.read(in));
            }
        };
    }

    /// The types that are written as a single value.
    private static final class Values implements TypeAdapterFactory {

        @Override
        @SuppressWarnings("unchecked") // Each branch has tested the type.
        public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
            Class<?> type = token.getRawType();
            if (type == Optional.class) {
                Type content =
                        token.getType() instanceof Class
                                ? Object.class
                                : argument(token.getType(), 0);
                return (TypeAdapter<T>) optional(gson.getAdapter(TypeToken.get(content)));
            }
            if (type == Lsn.class) {
                return (TypeAdapter<T>) as(gson.getAdapter(Long.class), Lsn::value, Lsn::of);
            }
            if (type == MemberName.class) {
                return (TypeAdapter<T>) text(gson, MemberName::value, MemberName::of);
            }
            if (type == SystemId.class) {
                return (TypeAdapter<T>) text(gson, SystemId::value, SystemId::new);
            }
            if (type == Instant.class) {
                return (TypeAdapter<T>) Values.<Instant>text(gson, Timestamps::iso, Instant::parse);
            }
            if (Enum.class.isAssignableFrom(type)) {
                return (TypeAdapter<T>)
                        Values.<Object>text(gson, Values::word, word -> constant(type, word));
            }
            return null;
        }

        private static <T> TypeAdapter<T> text(
                Gson gson, Function<T, @Nullable String> write, Function<String, T> read) {
            return as(gson.getAdapter(String.class), write, read);
        }

        private static <T> TypeAdapter<Optional<T>> optional(TypeAdapter<T> content) {
            return new TypeAdapter<>() {
                @Override
                public void write(JsonWriter out, Optional<T> value) throws IOException {
                    content.nullSafe().write(out, value.orElse(null));
                }

                @Override
                public Optional<T> read(JsonReader in) throws IOException {
                    return Optional.ofNullable(content.nullSafe().read(in));
                }
            };
        }

        private static String word(Object constant) {
            return ((Enum<?>) constant).name().toLowerCase(Locale.ROOT);
        }

        private static Object constant(Class<?> type, String word) {
            return Stream.of(type.getEnumConstants())
                    .filter(constant -> word(constant).equals(word))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
