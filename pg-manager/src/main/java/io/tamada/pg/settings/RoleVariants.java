package io.tamada.pg.settings;

import io.tamada.ha.model.MemberRole;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A setting with role-specific variants, such as `parameters_primary` or `pg_hba_standby_leader`.
///
/// @param base the value without a suffix; null if absent
/// @param byRole the values by role suffix
public record RoleVariants<T>(@Nullable T base, Map<String, T> byRole) {

    private static final String[] SUFFIXES = {"primary", "replica", "standby_leader"};

    public static <T> RoleVariants<T> of(String key, Function<String, @Nullable T> read) {
        Map<String, T> byRole = new LinkedHashMap<>();
        for (String suffix : SUFFIXES) {
            T value = read.apply(key + "_" + suffix);
            if (value != null) {
                byRole.put(suffix, value);
            }
        }
        return new RoleVariants<>(read.apply(key), byRole);
    }

    /// Returns the role-specific value; null if there is none.
    @Nullable T variant(MemberRole role) {
        String suffix =
                switch (role) {
                    case PRIMARY, PROMOTED -> "primary";
                    case STANDBY_LEADER -> "standby_leader";
                    case REPLICA, DEMOTED -> "replica";
                    case UNINITIALIZED -> "";
                };
        return byRole.get(suffix);
    }

    /// Returns the role-specific value if there is one, otherwise the base value.
    public @Nullable T forRole(MemberRole role) {
        T variant = variant(role);
        return variant != null ? variant : base;
    }
}
