package io.tamada.operations.plan.internal;

import io.tamada.operations.plan.Consequence;
import io.tamada.operations.protocol.ErrorCode;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What an operation would do in the present state of a cluster, or why it is not possible.
public sealed interface Plan {

    /// The message for a confirmed plan that is refused because the cluster has changed; see
    /// [Ready#isCoveredBy].
    String CHANGED = "The cluster has changed since the plan was made, so nothing was done";

    /// @param patroni null if Patroni has no such refusal
    record Refused(ErrorCode code, String message, @Nullable PatroniResponse patroni)
            implements Plan {

        public Refused(ErrorCode code, String message) {
            this(code, message, null);
        }
    }

    /// How Patroni's REST API refuses the same request.
    ///
    /// @param isRelayed whether `patronictl` prints this response. Otherwise it refuses the request
    ///   itself, with the message of the refusal.
    record PatroniResponse(int status, String text, boolean isRelayed) {}

    /// @param steps what will happen, in order
    /// @param basis the facts on which a confirmation depends. They exclude what changes all the
    ///   time on a busy database, such as a WAL position.
    record Ready(List<String> steps, List<Consequence> consequences, List<String> basis)
            implements Plan {

        public Ready {
            steps = List.copyOf(steps);
            consequences = List.copyOf(consequences);
            basis = List.copyOf(basis);
        }

        /// Creates a plan whose basis is its consequences.
        public Ready(List<String> steps, List<Consequence> consequences) {
            this(steps, consequences, consequences.stream().map(Consequence::toString).toList());
        }

        /// Creates a plan without steps.
        public Ready(Consequence only) {
            this(List.of(), List.of(only));
        }

        /// Returns the basis as one word, which a caller sends back with its confirmation.
        public String token() {
            return basis.stream().map(Ready::digest).collect(Collectors.joining("-"));
        }

        /// Whether the plan that the user confirmed, given by its [#token], included every fact of
        /// this one. A consequence that no longer applies needs no new confirmation.
        public boolean isCoveredBy(String token) {
            return basis.stream().map(Ready::digest).allMatch(token::contains);
        }

        private static String digest(String fact) {
            return HexFormat.of().toHexDigits(fact.hashCode());
        }
    }
}
