package io.tamada.pg.settings;

import io.tamada.ha.model.internal.Values;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A parameter's value as `pg_settings` shows it.
///
/// @param setting the value, measured in `unit`
/// @param type `bool`, `integer`, `real`, `enum` or `string`
public record RunningValue(String setting, @Nullable String unit, String type) {

    /// Whether a configured value is equivalent to the running one.
    public boolean matches(String wanted) {
        return switch (type) {
            case "bool" -> Values.bool(setting).equals(Values.bool(wanted));
            case "integer", "real" -> sameNumber(wanted);
            case "enum" -> setting.equalsIgnoreCase(wanted);
            default -> setting.equals(wanted);
        };
    }

    private boolean sameNumber(String wanted) {
        OptionalLong base = base(unit);
        if (base.isEmpty()) {
            try {
                return Double.compare(
                                Double.parseDouble(setting), Double.parseDouble(wanted.strip()))
                        == 0;
            } catch (NumberFormatException e) {
                return setting.equals(wanted);
            }
        }
        OptionalLong value = Values.scaled(wanted, units(unit), base.getAsLong());
        OptionalLong set = Values.integer(setting);
        return value.isPresent() && set.isPresent() && value.getAsLong() == set.getAsLong();
    }

    /// Returns the size of a unit in bytes or microseconds; empty without a unit. `8kB` is one
    /// unit.
    private static OptionalLong base(@Nullable String unit) {
        return unit == null || unit.isEmpty()
                ? OptionalLong.empty()
                : Values.scaled(
                        Character.isDigit(unit.charAt(0)) ? unit : "1" + unit, units(unit), 1);
    }

    private static Map<String, Long> units(@Nullable String unit) {
        return unit != null && unit.endsWith("B") ? Values.BYTES : Values.MICROS;
    }

    /// Formats the value in the largest unit that gives a whole number.
    public String readable() {
        OptionalLong base = base(unit);
        OptionalLong set = Values.integer(setting);
        if (base.isEmpty() || set.isEmpty() || set.getAsLong() <= 0) {
            return setting;
        }
        long total = set.getAsLong() * base.getAsLong();
        return units(unit).entrySet().stream()
                .filter(e -> total % e.getValue() == 0)
                .max(Map.Entry.comparingByValue())
                .map(e -> String.format(Locale.ROOT, "%d%s", total / e.getValue(), e.getKey()))
                .orElse(setting);
    }
}
