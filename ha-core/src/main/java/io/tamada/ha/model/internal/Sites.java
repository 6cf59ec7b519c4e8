package io.tamada.ha.model.internal;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.CrossSiteMode;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Functions on the sites of a cluster, such as data centers. Sites only rank and filter
/// candidates; they never make a member eligible.
///
/// In a DCS field that otherwise holds a member or a slot, a site is written as `site/NAME`. No
/// member or slot can have such a name.
public final class Sites {
    private static final String PREFIX = "site/";

    private Sites() {}

    /// Returns whether a standby in this site may be synchronous.
    ///
    /// @param own the primary's site; null for none
    public static boolean allowsSync(
            CrossSiteMode mode, @Nullable String own, @Nullable String site) {
        return own == null
                || switch (mode) {
                    case ANY, BALANCED, PREFER_LOCAL, PREFER_REMOTE -> true;
                    case LOCAL_ONLY -> own.equals(site);
                    case REMOTE_ONLY -> site != null && !own.equals(site);
                };
    }

    /// Returns the candidate of a switchover to any member of a site.
    public static MemberName anyIn(String site) {
        return MemberName.of(PREFIX + site);
    }

    /// Returns the site that a candidate or an entry of [ClusterStatus#slots] stands for; null if
    /// it is a member or a slot.
    public static @Nullable String named(String name) {
        return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : null;
    }

    /// Returns the site of the leader that wrote this status; null for none.
    public static @Nullable String current(ClusterStatus status) {
        return status.slots().keySet().stream()
                .map(Sites::named)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /// Returns the status with the leader's site set to `site`, or removed if that is null.
    public static ClusterStatus withCurrent(ClusterStatus status, @Nullable String site) {
        if (Objects.equals(site, current(status))) {
            return status;
        }
        Map<String, Lsn> slots = new TreeMap<>(status.slots());
        slots.keySet().removeIf(name -> named(name) != null);
        if (site != null) {
            slots.put(PREFIX + site, Lsn.ZERO);
        }
        return new ClusterStatus(
                status.optime(),
                slots,
                status.retainSlots(),
                status.lineage(),
                status.reservation());
    }

    /// Returns the site that a member has published; null for none.
    public static @Nullable String of(ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return member == null ? null : member.site();
    }

    /// Ranks a candidate among those with the same WAL position; the highest wins. The last
    /// leader's site is preferred. If a switchover requests a site, that site comes first and the
    /// last leader's site comes last.
    ///
    /// @param wanted the site of a switchover; null for none
    public static int rank(ClusterView view, MemberName candidate, @Nullable String wanted) {
        String site = of(view, candidate);
        if (site == null) {
            return 0;
        }
        boolean stays = site.equals(current(view.status()));
        return wanted == null ? (stays ? 1 : 0) : site.equals(wanted) ? 1 : stays ? -1 : 0;
    }
}
