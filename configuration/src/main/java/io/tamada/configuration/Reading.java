package io.tamada.configuration;

import io.tamada.configuration.Finding.Severity;
import io.tamada.configuration.Setting.Layer;
import io.tamada.configuration.Setting.Need;
import io.tamada.ha.model.Values;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the value of one setting means, following Patroni.
///
/// A value that does not fit is refused only where Patroni cannot run with it, or where a
/// substitute would be unsafe. Elsewhere it is replaced by what Patroni makes of it.
///
/// @param value the value in force; null for the default
/// @param severity null when there is nothing to report
/// @param remark what is done with the value; empty when it is refused or used as written
record Reading(@Nullable Object value, @Nullable Severity severity, String remark) {

    /// Settings and sections whose wrong values do not stop the agent.
    private static final List<String> TOLERATED =
            List.of(
                    "thread_pool_size",
                    "thread_stack_size",
                    "log",
                    "journal",
                    "tags",
                    "watchdog",
                    "citus",
                    "bootstrap",
                    "restapi.request_queue_size",
                    "restapi.server_tokens",
                    "restapi.thread_pool_size",
                    "restapi.verify_client",
                    "postgresql.basebackup",
                    "postgresql.rewind",
                    "postgresql.callbacks",
                    "postgresql.pg_ctl_timeout",
                    "postgresql.proxy_address",
                    "postgresql.name",
                    "postgresql.superuser",
                    "postgresql.replication",
                    "postgresql.pg_rewind");

    /// Flags that only a proper boolean switches on: Patroni parses `nostream` that way, and the
    /// others delete data or skip a security check.
    private static final Set<String> STRICT_FLAGS =
            Set.of(
                    "tags.nostream",
                    "ctl.insecure",
                    "postgresql.remove_data_directory_on_rewind_failure",
                    "postgresql.remove_data_directory_on_diverged_timelines",
                    "postgresql.remove_data_directory_on_missing_wal");

    /// Flags for which Patroni takes any text, including `'false'`, as true.
    private static final Set<String> TRUE_IF_TEXT =
            Set.of(
                    "tags.nofailover",
                    "tags.nosync",
                    "tags.noloadbalance",
                    "tags.clonefrom",
                    "restapi.allowlist_include_members",
                    "postgresql.use_pg_rewind",
                    "postgresql.use_unix_socket",
                    "postgresql.use_unix_socket_repl",
                    "postgresql.remove_data_directory_on_rewind_failure",
                    "postgresql.remove_data_directory_on_diverged_timelines");

    private static final List<String> LEVELS =
            List.of("DEBUG", "INFO", "WARNING", "ERROR", "CRITICAL");

    private static final int PERMISSION_BITS = 511;
    private static final String DEFAULT = "the default is used";

    /// Reads a value that is given for a setting.
    static Reading of(Setting setting, @Nullable Object given) {
        if (setting.name().equals("watchdog.mode")
                && (given == null || !setting.type().accepts(given))) {
            return replaced("off");
        }
        if (given == null) {
            return setting.name().startsWith("restapi.authentication.")
                    ? invalid("None", "the text None is used, as in Patroni")
                    : accepted(null);
        }
        Object value = spelledOut(setting, given);
        if (value == null || setting.type().accepts(value)) {
            return isQuotedFalse(setting, value)
                    ? new Reading(
                            value,
                            Severity.NOTICE,
                            "read as false, while Patroni reads any quoted text as true; remove the quotes")
                    : accepted(value);
        }
        if (isRestCredential(setting) && value instanceof String) {
            return invalid(value, "it is used as it is");
        }
        if (isEmpty(value) && setting.need() != Need.REQUIRED && !isCredential(setting)) {
            // A tag that is given overrides the corresponding priority, even when it is empty.
            boolean tag =
                    setting.name().startsWith("tags.") && setting.type() instanceof ValueType.Flag;
            return tag ? replaced(false) : invalid(null, "it is ignored");
        }
        return substitute(setting, value);
    }

    /// Whether the value stands for "not set" to Patroni, which tests most settings for truth.
    static boolean isEmpty(Object value) {
        return switch (value) {
            case String text -> text.isBlank();
            case Boolean flag -> !flag;
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            default -> false;
        };
    }

    /// The same value in the one notation that the parts of the agent understand.
    private static @Nullable Object spelledOut(Setting setting, Object value) {
        ValueType type = setting.type();
        if (type.equals(AgentSettings.LEVEL) && value instanceof Long number) {
            return LEVELS.get(Math.clamp(Math.ceilDiv(number, 10) - 1, 0, LEVELS.size() - 1));
        }
        return switch (type) {
            case ValueType.Text _, ValueType.OptionalText _, ValueType.FilePath _ ->
                    text(setting, value);
            case ValueType.Address _ when value instanceof String address ->
                    HostPort.withBrackets(address);
            case ValueType.Address _ when value.equals(false) -> null;
            case ValueType.Listing _ when isEmpty(value) ->
                    value instanceof List && !setting.name().contains("create_replica_method")
                            ? value
                            : null;
            default -> value;
        };
    }

    private static @Nullable Object text(Setting setting, Object value) {
        if (value.equals(false) && !setting.secret() && setting.need() == Need.OPTIONAL) {
            return isRestCredential(setting) ? PythonText.of(value) : null;
        }
        return value instanceof Boolean || value instanceof Double ? PythonText.of(value) : value;
    }

    private static Reading substitute(Setting setting, Object value) {
        String name = setting.name();
        if (setting.layer() == Layer.DYNAMIC) {
            return invalid(null, DEFAULT);
        }
        if (setting.type() instanceof ValueType.Flag) {
            boolean zero = value instanceof Number number && number.doubleValue() == 0;
            return replaced(!zero && !STRICT_FLAGS.contains(name));
        }
        boolean tolerated =
                TOLERATED.stream().anyMatch(each -> (name + ".").startsWith(each + "."));
        if (!tolerated || name.equals("tags")) {
            return new Reading(value, Severity.REFUSED, "");
        }
        OptionalLong number = Values.integer(value);
        if (setting.type() instanceof ValueType.Amount range && number.isPresent()) {
            long given = number.getAsLong();
            if (name.equals("log.mode")) {
                return replaced(given & PERMISSION_BITS);
            }
            if (given > range.max() || name.startsWith("log.") || name.startsWith("tags.")) {
                return replaced(Math.clamp(given, range.min(), range.max()));
            }
        }
        return invalid(null, DEFAULT);
    }

    private static boolean isQuotedFalse(Setting setting, @Nullable Object value) {
        return value instanceof String
                && TRUE_IF_TEXT.contains(setting.name())
                && !Values.bool(value).orElse(true);
    }

    /// To drop one of these would leave the REST API, or requests to it, without a password.
    private static boolean isRestCredential(Setting setting) {
        return setting.name().matches("(restapi|ctl)\\.authentication\\..*");
    }

    private static boolean isCredential(Setting setting) {
        return isRestCredential(setting) || setting.name().equals("restapi.auth");
    }

    private static Reading accepted(@Nullable Object value) {
        return new Reading(value, null, "");
    }

    private static Reading replaced(Object value) {
        return invalid(value, value + " is used");
    }

    private static Reading invalid(@Nullable Object value, String remark) {
        return new Reading(value, Severity.INVALID, remark);
    }
}
