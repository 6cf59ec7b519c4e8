package io.tamada.dcs.kubernetes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A change to an object, computed from its current state. The computation has no side effects,
/// because it is repeated if the object changes concurrently.
sealed interface ObjectEdit {

    /// Computes the edit for an object. The argument is null if the object does not exist.
    interface EditFunction extends Function<@Nullable KubeObject, ObjectEdit> {}

    /// Changes or creates the object.
    ///
    /// @param annotations a null value removes the annotation
    /// @param labels a null value removes the label
    /// @param subsets null leaves them unchanged
    /// @param guarded whether the object must be unchanged since it was read
    record Put(
            Map<String, @Nullable String> annotations,
            Map<String, @Nullable String> labels,
            @Nullable List<?> subsets,
            boolean guarded)
            implements ObjectEdit {

        static Put of(Map<String, @Nullable String> annotations, boolean guarded) {
            return new Put(annotations, Map.of(), null, guarded);
        }

        /// Returns this edit with the given endpoint addresses.
        Put withEndpointSubsets(@Nullable List<?> to) {
            return new Put(annotations, labels, to, guarded);
        }

        Map<String, @Nullable Object> patch(KubeObject now) {
            Map<String, @Nullable Object> metadata = new LinkedHashMap<>();
            if (guarded) {
                metadata.put("resourceVersion", Long.toString(now.version()));
            }
            metadata.put("annotations", annotations);
            if (!labels.isEmpty()) {
                metadata.put("labels", labels);
            }
            return withSubsets(metadata);
        }

        /// Returns the body of a request that creates the object.
        ///
        /// @param clusterLabels the labels of all objects of the cluster
        Map<String, @Nullable Object> creation(String name, Map<String, String> clusterLabels) {
            Map<String, @Nullable Object> metadata = new LinkedHashMap<>();
            metadata.put("name", name);
            metadata.put("labels", clusterLabels);
            Map<String, String> given = new LinkedHashMap<>();
            annotations.forEach((key, value) -> {
                if (value != null) {
                    given.put(key, value);
                }
            });
            metadata.put("annotations", given);
            return withSubsets(metadata);
        }

        private Map<String, @Nullable Object> withSubsets(Map<String, @Nullable Object> metadata) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("metadata", metadata);
            if (subsets != null) {
                object.put("subsets", subsets);
            }
            return object;
        }
    }

    record Refuse(String reason) implements ObjectEdit {}

    /// The result of an edit.
    sealed interface Result {

        /// The edit was applied.
        ///
        /// @param after the object after the edit
        /// @param created whether the object was created
        record Done(KubeObject after, boolean created) implements Result {}

        /// The object's confirmed current state did not allow the edit.
        record Refused(String reason) implements Result {}

        /// The API server rejected the request. Nothing was changed.
        record Denied(String problem) implements Result {}

        record Unknown(String problem) implements Result {}

        /// Returns why the edit is not known to be applied; null if it is.
        default @Nullable String error() {
            return switch (this) {
                case Done _ -> null;
                case Refused(String reason) -> reason;
                case Denied(String problem) -> problem;
                case Unknown(String problem) -> problem;
            };
        }
    }
}
