package io.tamada.operations.protocol;

import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts records to and from the trees of [io.tamada.dcs.Json], in one of two formats.
///
/// In a document of the REST API or of a file, the component `leaseTtl` is the field `lease_ttl`,
/// also if it is null. An enum constant is in lower case, and an [Lsn] or a [MemberName] is its
/// value. Other releases write documents too, so the reader ignores unknown fields, and treats a
/// field with an invalid value or an unknown constant as missing.
///
/// In the journal's observations, names are as in Java and null components are left out. Where the
/// declared type is sealed, the field `@` names the record. Only permitted subtypes are ever
/// instantiated.
public final class JsonBinding {

    /// Leaves the field out of a document if it is null, false, an empty list or an empty object.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    public @interface OmitEmpty {}

    /// Leaves all fields of the record that are null out of a document.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface OmitNulls {}

    /// Fields of the enclosing document that another class converts. The types of `ha-core` convert
    /// themselves, because that module has no dependencies.
    ///
    /// @param fields in a document that was read, the fields of no other component
    public record Inline(Map<String, ? extends @Nullable Object> fields) {
        public static final Inline NONE = new Inline(Map.of());
    }

    private static final String KIND = "@";
    private static final Pattern CAPITAL = Pattern.compile("[A-Z]");
    private static final JsonBinding DOCUMENTS = new JsonBinding(false, Map.of());

    /// What reflection has found out about a record. It is kept, because finding it is slow.
    ///
    /// @param components by the names of their fields
    private record Shape(Constructor<?> constructor, Map<String, RecordComponent> components) {}

    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    private final Map<Class<?>, Function<Object, Object>> writers = new LinkedHashMap<>();
    private final Map<Class<?>, Function<Map<String, @Nullable Object>, Object>> readers =
            new LinkedHashMap<>();

    private final boolean journal;
    private final Map<String, Object> defaults;

    private JsonBinding(boolean journal, Map<String, Object> defaults) {
        this.journal = journal;
        this.defaults = defaults;
    }

    /// Returns a binding in the journal's format.
    ///
    /// @param defaults the values of missing components, by the names of the record and the
    ///   component
    public static JsonBinding forJournal(Map<String, Object> defaults) {
        return new JsonBinding(true, defaults);
    }

    /// Registers the writer and reader for a type that has its own JSON form.
    public <T> JsonBinding with(
            Class<T> type,
            Function<T, Object> writer,
            Function<Map<String, @Nullable Object>, T> reader) {
        writers.put(type, value -> writer.apply(type.cast(value)));
        readers.put(type, reader::apply);
        return this;
    }

    // ---- write

    /// Returns a record as a document, with its fields in the order of the components. Its package
    /// must be open to this module, unless the record is public and exported.
    public static Map<String, @Nullable Object> write(Record value) {
        return DOCUMENTS.entry(value, value.getClass());
    }

    public @Nullable Object write(@Nullable Object value, Type declared) {
        Function<Object, Object> writer = value == null ? null : writers.get(value.getClass());
        if (value != null && writer != null) {
            return writer.apply(value);
        }
        return switch (value) {
            case null -> null;
            case String _, Boolean _, Number _ -> value;
            case Duration duration -> duration.toString();
            case Instant instant -> journal ? instant.toString() : Timestamps.iso(instant);
            case Enum<?> constant -> name(constant);
            case Lsn lsn when !journal -> lsn.value();
            case MemberName name when !journal -> name.value();
            case ConfigDocument config when !journal -> config.root();
            case Collection<?> items -> list(items, argument(declared, 0));
            case Map<?, ?> map -> object(map, argument(declared, 1));
            case Record entry -> entry(entry, declared);
            default ->
                    throw new IllegalArgumentException(
                            "cannot serialize " + value.getClass().getName());
        };
    }

    private List<@Nullable Object> list(Collection<?> items, Type declared) {
        List<@Nullable Object> result = new ArrayList<>();
        items.forEach(item -> result.add(write(item, declared)));
        return result;
    }

    private Map<String, @Nullable Object> object(Map<?, ?> map, Type declared) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        map.forEach((key, value) -> result.put(name(key), write(value, declared)));
        return result;
    }

    private String name(Object key) {
        if (key instanceof Enum<?> constant) {
            return journal ? constant.name() : constant.name().toLowerCase(Locale.ROOT);
        }
        return key.toString();
    }

    private Map<String, @Nullable Object> entry(Record value, Type declared) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        if (journal && raw(declared) != value.getClass()) {
            result.put(KIND, value.getClass().getSimpleName());
        }
        boolean omitsNulls = journal || value.getClass().isAnnotationPresent(OmitNulls.class);
        for (var field : shape(value.getClass()).components().entrySet()) {
            RecordComponent component = field.getValue();
            Object part = part(value, component);
            if (part instanceof Inline inline) {
                result.putAll(inline.fields());
                continue;
            }
            Object tree = write(part, typeOf(component, declared));
            if (!(tree == null && omitsNulls)
                    && !(isEmpty(tree) && component.isAnnotationPresent(OmitEmpty.class))) {
                result.put(field.getKey(), tree);
            }
        }
        return result;
    }

    private static boolean isEmpty(@Nullable Object tree) {
        return tree == null
                || tree.equals(false)
                || tree.equals(List.of())
                || tree.equals(Map.of());
    }

    private Shape shape(Class<?> type) {
        return shapes.computeIfAbsent(type, this::inspect);
    }

    private Shape inspect(Class<?> type) {
        Map<String, RecordComponent> components = new LinkedHashMap<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            component.getAccessor().trySetAccessible();
            components.put(
                    journal ? component.getName() : snakeCase(component.getName()), component);
            types.add(component.getType());
        }
        try {
            Constructor<?> constructor =
                    type.getDeclaredConstructor(types.toArray(new Class<?>[0]));
            constructor.trySetAccessible();
            return new Shape(constructor, components);
        } catch (NoSuchMethodException e) {
            throw new LinkageError(type.getName() + " has no canonical constructor", e);
        }
    }

    private static String snakeCase(String name) {
        return CAPITAL.matcher(name).replaceAll("_$0").toLowerCase(Locale.ROOT);
    }

    private static @Nullable Object part(Record value, RecordComponent component) {
        try {
            return component.getAccessor().invoke(value);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalArgumentException("cannot read " + component, e);
        }
    }

    // ---- read

    /// Reads a document. A missing field is null or false, and a missing `int` or `long` makes the
    /// document invalid. The record's constructor rejects the other fields that must not be
    /// missing.
    ///
    /// @return null if the tree is not a valid document of this type
    public static <T extends Record> @Nullable T readOrNull(@Nullable Object tree, Class<T> type) {
        return type.cast(DOCUMENTS.readField(tree, type, null));
    }

    /// Reads a document whose fields are all optional. A missing field has the value of `defaults`.
    @SuppressWarnings("unchecked") // A record has no subclasses.
    public static <T extends Record> T readWithDefaults(@Nullable Object tree, T defaults) {
        return (T) Objects.requireNonNull(DOCUMENTS.readField(tree, defaults.getClass(), defaults));
    }

    /// Reads a list of documents, and skips the invalid ones.
    public static <T extends Record> List<T> readAll(@Nullable Object tree, Class<T> type) {
        return tree instanceof List<?> items
                ? items.stream()
                        .map(item -> readOrNull(item, type))
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    private @Nullable Object readField(
            @Nullable Object tree, Type declared, @Nullable Object fallback) {
        try {
            if (tree instanceof Map<?, ?> fields && fallback instanceof Record nested) {
                return construct(raw(declared), fields, declared, nested);
            }
            return tree == null ? fallback : read(tree, declared);
        } catch (JsonException _) {
            return fallback;
        }
    }

    /// @throws JsonException if the tree does not match this type
    public @Nullable Object read(@Nullable Object tree, Type declared) {
        Class<?> type = raw(declared);
        if (tree == null) {
            return null;
        }
        try {
            var reader = readers.get(type);
            if (reader != null) {
                return reader.apply(plain(tree));
            }
            if (type.isEnum()) {
                return constant(type, (String) tree);
            }
            if (Collection.class.isAssignableFrom(type)) {
                return items(tree, declared, type);
            }
            if (Map.class.isAssignableFrom(type)) {
                return map(tree, declared);
            }
            return tree instanceof Map<?, ?> map && type != Object.class
                    ? readObject(map, declared)
                    : scalar(tree, MethodType.methodType(type).wrap().returnType());
        } catch (RuntimeException e) {
            throw e instanceof JsonException known
                    ? known
                    : new JsonException("JSON: invalid " + type.getSimpleName() + ": " + e, e);
        }
    }

    private static Object scalar(Object tree, Class<?> type) {
        return switch (tree) {
            case Number number when type == Integer.class -> Math.toIntExact(number.longValue());
            case Number number when type == Long.class -> number.longValue();
            case Number number when type == Double.class -> number.doubleValue();
            case Number number when type == Lsn.class -> Lsn.of(number.longValue());
            case String text when type == MemberName.class -> MemberName.of(text);
            case String text when type == Duration.class -> Duration.parse(text);
            case String text when type == Instant.class ->
                    Timestamps.parse(text).orElseGet(() -> Instant.parse(text));
            default -> type.cast(tree);
        };
    }

    /// Reads an item of a list, or a value of an object. In a document it must not be null.
    private @Nullable Object item(@Nullable Object tree, Type declared) {
        return read(journal ? tree : Objects.requireNonNull(tree), declared);
    }

    private Object items(Object tree, Type declared, Class<?> type) {
        Collection<@Nullable Object> items =
                SortedSet.class.isAssignableFrom(type)
                        ? new TreeSet<>()
                        : Set.class.isAssignableFrom(type)
                                ? new LinkedHashSet<>()
                                : new ArrayList<>();
        ((List<?>) tree).forEach(item -> items.add(item(item, argument(declared, 0))));
        return items;
    }

    private Object map(Object tree, Type declared) {
        Class<?> keys = raw(argument(declared, 0));
        Map<Object, @Nullable Object> result = new LinkedHashMap<>();
        plain(tree)
                .forEach((text, value) -> {
                    // A later release may have added a constant.
                    Object key =
                            !journal && keys.isEnum()
                                    ? readField(text, keys, null)
                                    : key(text, keys);
                    if (key != null) {
                        result.put(key, item(value, argument(declared, 1)));
                    }
                });
        return result;
    }

    private Object key(String text, Class<?> type) {
        if (type.isEnum()) {
            return constant(type, text);
        }
        return type.isRecord() ? construct(type, Map.of("value", text), type, null) : text;
    }

    private Object readObject(Map<?, ?> tree, Type as) {
        Class<?> declared = raw(as);
        if (declared == ConfigDocument.class) {
            return ConfigDocument.of(plain(tree));
        }
        Object kind = journal ? tree.get(KIND) : null;
        Class<?> type = kind == null ? declared : permitted(declared, (String) kind);
        if (type == null) {
            throw new JsonException(
                    "JSON: " + kind + " is not a subtype of " + declared.getSimpleName());
        }
        return construct(type, tree, as, null);
    }

    private static @Nullable Class<?> permitted(Class<?> declared, String kind) {
        if (!declared.isSealed()) {
            return declared.getSimpleName().equals(kind) ? declared : null;
        }
        for (Class<?> candidate : declared.getPermittedSubclasses()) {
            Class<?> found = permitted(candidate, kind);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private Object construct(Class<?> type, Map<?, ?> tree, Type as, @Nullable Record fallback) {
        if (!type.isRecord()) {
            throw new JsonException("JSON: " + type.getSimpleName() + " cannot be instantiated");
        }
        Shape shape = shape(type);
        List<@Nullable Object> values = new ArrayList<>();
        for (var field : shape.components().entrySet()) {
            values.add(
                    journal
                            ? journalValue(tree, field.getValue(), as)
                            : documentValue(tree, field.getKey(), field.getValue(), fallback));
        }
        try {
            return shape.constructor().newInstance(values.toArray());
        } catch (InvocationTargetException | IllegalArgumentException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new JsonException("JSON: invalid " + type.getSimpleName() + ": " + cause, e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create " + type.getName(), e);
        }
    }

    private @Nullable Object documentValue(
            Map<?, ?> tree, String name, RecordComponent component, @Nullable Record fallback) {
        if (component.getType() == Inline.class) {
            Map<String, @Nullable Object> rest = plain(tree);
            Set<String> own = shape(component.getDeclaringRecord()).components().keySet();
            rest.keySet().removeIf(field -> own.contains(field) && !field.equals(name));
            return new Inline(rest);
        }
        Object value =
                readField(
                        tree.get(name),
                        component.getGenericType(),
                        fallback == null ? null : part(fallback, component));
        return value == null && component.getType() == boolean.class ? false : value;
    }

    private @Nullable Object journalValue(Map<?, ?> tree, RecordComponent component, Type as) {
        Object value = read(tree.get(component.getName()), typeOf(component, as));
        if (value == null) {
            value =
                    defaults.get(
                            component.getDeclaringRecord().getSimpleName()
                                    + "."
                                    + component.getName());
        }
        // A component that was added after the value was written.
        return value == null && component.getType().isPrimitive()
                ? Array.get(Array.newInstance(component.getType(), 1), 0)
                : value;
    }

    private Object constant(Class<?> type, String name) {
        for (Object constant : type.getEnumConstants()) {
            if (name(constant).equals(name)) {
                return constant;
            }
        }
        throw new JsonException("JSON: " + type.getSimpleName() + " has no constant " + name);
    }

    private static Map<String, @Nullable Object> plain(Object tree) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        ((Map<?, ?>) tree).forEach((key, value) -> result.put((String) key, value));
        return result;
    }

    /// Returns the type of a component. For a generic record, the type variable is resolved from
    /// the declared type.
    private static Type typeOf(RecordComponent component, Type declared) {
        Type type = component.getGenericType();
        TypeVariable<?>[] variables = raw(declared).getTypeParameters();
        for (int i = 0; i < variables.length; i++) {
            if (variables[i].equals(type)) {
                return argument(declared, i);
            }
        }
        return type;
    }

    private static Class<?> raw(Type type) {
        return type instanceof ParameterizedType p
                ? (Class<?>) p.getRawType()
                : type instanceof Class<?> c ? c : Object.class;
    }

    private static Type argument(Type type, int index) {
        return type instanceof ParameterizedType p
                        && p.getActualTypeArguments().length > index
                        && !(p.getActualTypeArguments()[index] instanceof WildcardType)
                ? p.getActualTypeArguments()[index]
                : Object.class;
    }
}
