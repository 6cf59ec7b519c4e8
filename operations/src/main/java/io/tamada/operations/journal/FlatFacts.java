package io.tamada.operations.journal;

import io.tamada.ha.port.PostgresFacts;
import io.tamada.operations.protocol.JsonBinding;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts the [PostgresFacts] of an observation to and from JSON. The journal stores the facts as
/// fields of the observation itself. The field names are those of the builder's methods, so a new
/// fact needs no code here.
final class FlatFacts {

    private static final String COMPONENT = "facts";

    private static final List<Method> SETTERS =
            Stream.of(PostgresFacts.Builder.class.getMethods())
                    .filter(method -> method.getReturnType() == PostgresFacts.Builder.class)
                    .sorted(Comparator.comparing(Method::getName))
                    .toList();

    private FlatFacts() {}

    private static String field(Method setter) {
        return setter.getName().equals("storageFault") ? "storage" : setter.getName();
    }

    static Map<String, @Nullable Object> write(PostgresFacts facts, JsonBinding codec) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        try {
            for (Method setter : SETTERS) {
                Object value = PostgresFacts.class.getMethod(setter.getName()).invoke(facts);
                if (value != null) {
                    fields.put(
                            field(setter),
                            codec.write(value, setter.getGenericParameterTypes()[0]));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("PostgresFacts and its builder do not match", e);
        }
        return fields;
    }

    /// Reads the facts. A fact that is missing from the journal keeps its default.
    static PostgresFacts read(Map<?, ?> fields, JsonBinding codec) {
        PostgresFacts.Builder facts = PostgresFacts.builder();
        try {
            for (Method setter : SETTERS) {
                Object value =
                        codec.read(fields.get(field(setter)), setter.getGenericParameterTypes()[0]);
                if (value != null) {
                    setter.invoke(facts, value);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("PostgresFacts and its builder do not match", e);
        }
        return facts.build();
    }

    /// Returns the observation as a journal stores it.
    static Object flattened(Map<?, ?> observation) {
        Map<Object, @Nullable Object> flat = new LinkedHashMap<>(observation);
        if (flat.remove(COMPONENT) instanceof Map<?, ?> facts) {
            flat.putAll(facts);
        }
        return flat;
    }

    /// Reverses [#flattened]. The nested object has all fields of the observation, and [#read]
    /// ignores those that are not facts.
    static Object nested(Object observation) {
        if (!(observation instanceof Map<?, ?> flat)) {
            return observation;
        }
        Map<Object, @Nullable Object> nested = new LinkedHashMap<>(flat);
        nested.put(COMPONENT, flat);
        return nested;
    }
}
