package io.tamada.configuration;

import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.Setting.Layer;
import io.tamada.configuration.Setting.Requirement;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.internal.Values;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The effective value of one setting, interpreted as in Patroni.
///
/// An invalid value is rejected only if Patroni cannot run with it, or if a substitute would be
/// unsafe. Otherwise it is replaced by the value that Patroni would use.
///
/// @param value the effective value; null for the default
/// @param severity null if there is nothing to report
/// @param remark how the value is handled; empty if it is rejected or used as written
record InterpretedValue(@Nullable Object value, @Nullable Severity severity, String remark) {

    /// Settings and sections in which invalid values do not prevent the agent from starting.
    private static final List<String> TOLERATED =
            List.of(
                    "thread_pool_size",
                    "thread_stack_size",
                    "log",
                    "journal",
                    "tags",
                    "watchdog",
                    "bootstrap",
                    "restapi.handshake_timeout",
                    "restapi.max_request_body_size",
                    "restapi.request_queue_size",
                    "restapi.request_timeout",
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

    /// Flags that only a valid boolean enables. Patroni parses `nostream` that way, and the others
    /// delete data or skip a security check.
    private static final Set<String> STRICT_FLAGS =
            Set.of(
                    "tags.nostream",
                    "ctl.insecure",
                    "postgresql.remove_data_directory_on_rewind_failure",
                    "postgresql.remove_data_directory_on_diverged_timelines",
                    "postgresql.remove_data_directory_on_missing_wal");

    /// Flags for which Patroni treats any string, including `'false'`, as true.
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

    /// Settings for which a number below the range gives the minimum instead of the default.
    private static final Pattern RAISED_TO_MINIMUM =
            Pattern.compile("(log|tags)\\..*|restapi\\.(.*_timeout|max_request_body_size)");

    private static final ValueType LEVEL = Setting.local(AgentKeys.LOG_LEVEL).type();

    private static final List<String> LEVELS =
            List.of("DEBUG", "INFO", "WARNING", "ERROR", "CRITICAL");

    private static final int PERMISSION_BITS = 511;
    private static final String DEFAULT = "the default is used";

    /// Interprets the configured value of a setting.
    static InterpretedValue of(Setting setting, @Nullable Object given) {
        if (setting.name().equals("watchdog.mode")
                && (given == null || !setting.type().accepts(given))) {
            return replaced("off");
        }
        if (given == null) {
            return setting.name().startsWith("restapi.authentication.")
                    ? invalid("None", "the string None is used, as in Patroni")
                    : accepted(null);
        }
        Object value = normalized(setting, given);
        if (value == null || setting.type().accepts(value)) {
            return isQuotedFalse(setting, value)
                    ? new InterpretedValue(
                            value,
                            Severity.NOTICE,
                            "interpreted as false, but Patroni treats any quoted string as true; remove the quotes")
                    : accepted(value);
        }
        if (isRestCredential(setting) && value instanceof String) {
            return invalid(value, "it is used as written");
        }
        if (isEmpty(value) && setting.need() != Requirement.REQUIRED && !isCredential(setting)) {
            // A tag that is present overrides the corresponding priority, even if it is empty.
            boolean tag =
                    setting.name().startsWith("tags.") && setting.type() instanceof ValueType.Flag;
            return tag ? replaced(false) : invalid(null, "it is ignored");
        }
        return substitute(setting, value);
    }

    /// Returns whether Patroni treats the value as unset. It tests most settings for truthiness.
    static boolean isEmpty(Object value) {
        return switch (value) {
            case String text -> text.isBlank();
            case Boolean flag -> !flag;
            case List<?> list -> list.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            default -> false;
        };
    }

    /// Normalizes a value to the notation that the agent's components expect.
    private static @Nullable Object normalized(Setting setting, Object value) {
        ValueType type = setting.type();
        if (value instanceof Long number && LEVEL.equals(type)) {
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
        if (value.equals(false) && !setting.secret() && setting.need() == Requirement.OPTIONAL) {
            return isRestCredential(setting) ? PythonText.of(value) : null;
        }
        return value instanceof Boolean || value instanceof Double ? PythonText.of(value) : value;
    }

    private static InterpretedValue substitute(Setting setting, Object value) {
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
            return new InterpretedValue(value, Severity.REFUSED, "");
        }
        OptionalLong number = Values.integer(value);
        if (setting.type() instanceof ValueType.Amount range && number.isPresent()) {
            long given = number.getAsLong();
            if (name.equals("log.mode")) {
                return replaced(given & PERMISSION_BITS);
            }
            if (given > range.max() || RAISED_TO_MINIMUM.matcher(name).matches()) {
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

    /// Whether the setting is a REST API credential. Ignoring one would leave the REST API, or
    /// requests to it, without a password.
    private static boolean isRestCredential(Setting setting) {
        return setting.name().matches("(restapi|ctl)\\.authentication\\..*");
    }

    private static boolean isCredential(Setting setting) {
        return isRestCredential(setting) || setting.name().equals("restapi.auth");
    }

    private static InterpretedValue accepted(@Nullable Object value) {
        return new InterpretedValue(value, null, "");
    }

    private static InterpretedValue replaced(Object value) {
        return invalid(value, value + " is used");
    }

    private static InterpretedValue invalid(@Nullable Object value, String remark) {
        return new InterpretedValue(value, Severity.INVALID, remark);
    }
}
