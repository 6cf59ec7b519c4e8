package io.tamada.operations.protocol;

import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.lang.reflect.Array;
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
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts records to and from the trees of [io.tamada.dcs.Json], in one of two formats.
///
/// In a document of the REST API, the component `leaseTtl` is the field `lease_ttl`, also if it is
/// null. An enum constant is in lower case, and an [Lsn] or a [MemberName] is its value. Documents
/// are only written here, because their readers skip an invalid field and this class does not.
///
/// In the journal's observations, names are as in Java and null components are left out. Where the
/// declared type is sealed, the field `@` names the record. Only permitted subtypes are ever
/// instantiated.
public final class JsonBinding {

    private static final String KIND = "@";
    private static final Pattern CAPITAL = Pattern.compile("[A-Z]");
    private static final JsonBinding DOCUMENTS = new JsonBinding(false, Map.of());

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

    /// Returns a record as a document of the REST API, with its fields in the order of the
    /// components. The record must be public, or its module open.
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
            case String _, Boolean _, Integer _, Long _, Double _ -> value;
            case Duration duration -> duration.toString();
            case Instant instant -> journal ? instant.toString() : Timestamps.iso(instant);
            case Enum<?> constant -> name(constant);
            case Lsn lsn when !journal -> lsn.value();
            case MemberName name when !journal -> name.value();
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
        for (RecordComponent component : value.getClass().getRecordComponents()) {
            Object part = write(part(value, component), typeOf(component, declared));
            if (!journal) {
                String words = CAPITAL.matcher(component.getName()).replaceAll("_$0");
                result.put(words.toLowerCase(Locale.ROOT), part);
            } else if (part != null) {
                result.put(component.getName(), part);
            }
        }
        return result;
    }

    private static @Nullable Object part(Record value, RecordComponent component) {
        try {
            component.getAccessor().trySetAccessible();
            return component.getAccessor().invoke(value);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalArgumentException("cannot read " + component, e);
        }
    }

    // ---- read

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
            if (type == Duration.class) {
                return Duration.parse((String) tree);
            }
            if (type == Instant.class) {
                return Instant.parse((String) tree);
            }
            if (type.isEnum()) {
                return constant(type, (String) tree);
            }
            if (type == int.class || type == Integer.class) {
                return ((Number) tree).intValue();
            }
            if (Collection.class.isAssignableFrom(type)) {
                return items(tree, declared, type);
            }
            if (Map.class.isAssignableFrom(type)) {
                return map(tree, declared);
            }
            return tree instanceof Map<?, ?> map && type != Object.class
                    ? readRecord(map, declared)
                    : tree;
        } catch (RuntimeException e) {
            throw e instanceof JsonException known
                    ? known
                    : new JsonException("JSON: invalid " + type.getSimpleName() + ": " + e, e);
        }
    }

    private Object items(Object tree, Type declared, Class<?> type) {
        Collection<@Nullable Object> items =
                SortedSet.class.isAssignableFrom(type)
                        ? new TreeSet<>()
                        : Set.class.isAssignableFrom(type)
                                ? new LinkedHashSet<>()
                                : new ArrayList<>();
        ((List<?>) tree).forEach(item -> items.add(read(item, argument(declared, 0))));
        return items;
    }

    private Object map(Object tree, Type declared) {
        Map<@Nullable Object, @Nullable Object> result = new LinkedHashMap<>();
        ((Map<?, ?>) tree)
                .forEach((key, value) ->
                        result.put(
                                key((String) key, raw(argument(declared, 0))),
                                read(value, argument(declared, 1))));
        return result;
    }

    private Object key(String text, Class<?> type) {
        if (type.isEnum()) {
            return constant(type, text);
        }
        return type.isRecord() ? construct(type, Map.of("value", text), type) : text;
    }

    private Object readRecord(Map<?, ?> tree, Type as) {
        Class<?> declared = raw(as);
        Object kind = tree.get(KIND);
        Class<?> type = kind == null ? declared : permitted(declared, (String) kind);
        if (type == null) {
            throw new JsonException(
                    "JSON: " + kind + " is not a subtype of " + declared.getSimpleName());
        }
        return construct(type, tree, as);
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

    private Object construct(Class<?> type, Map<?, ?> tree, Type as) {
        RecordComponent[] components = type.getRecordComponents();
        if (components == null) {
            throw new JsonException("JSON: " + type.getSimpleName() + " cannot be instantiated");
        }
        Class<?>[] types = new Class<?>[components.length];
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = read(tree.get(components[i].getName()), typeOf(components[i], as));
            if (values[i] == null) {
                values[i] = defaults.get(type.getSimpleName() + "." + components[i].getName());
            }
            if (values[i] == null && types[i].isPrimitive()) {
                // A component that was added after the value was written.
                values[i] = Array.get(Array.newInstance(types[i], 1), 0);
            }
        }
        try {
            return type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new JsonException("JSON: invalid " + type.getSimpleName() + ": " + cause, e);
        }
    }

    private static Object constant(Class<?> type, String name) {
        for (Object constant : type.getEnumConstants()) {
            if (((Enum<?>) constant).name().equals(name)) {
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
