package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.CrossSiteMode;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.state.StandbyRow;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Orders and filters the standbys of a primary by `synchronous_cross_site`. Within a site they
/// keep their order. Whether a standby can be promoted matters more than its site, because there is
/// no failover without such a standby.
///
/// @param own the primary's site; null for none
public record SiteOrder(CrossSiteMode mode, @Nullable String own) {

    public static SiteOrder of(DecisionInput k) {
        MemberStatus leader = k.seen().viewOrEmpty().leaderMember();
        String site = k.seen().lease() != null || leader == null ? k.seen().site() : leader.site();
        return new SiteOrder(
                site == null ? CrossSiteMode.ANY : k.seen().settings().crossSite(), site);
    }

    /// Whether a standby in this site is in the group that the mode asks for.
    boolean prefers(@Nullable String site) {
        return switch (mode) {
            case ANY, BALANCED -> true;
            case PREFER_LOCAL, LOCAL_ONLY -> site != null && site.equals(own);
            case PREFER_REMOTE, REMOTE_ONLY -> site != null && !site.equals(own);
        };
    }

    public boolean allows(@Nullable String site) {
        return Sites.allowsSync(mode, own, site);
    }

    List<StandbyRow> apply(List<StandbyRow> rows) {
        if (mode == CrossSiteMode.ANY) {
            return rows;
        }
        Comparator<StandbyRow> usableFirst =
                Comparator.comparing((StandbyRow row) -> !row.mayLead())
                        .thenComparing(row -> row.site() == null);
        Comparator<StandbyRow> order =
                mode == CrossSiteMode.BALANCED
                        ? usableFirst
                                .thenComparingLong(row -> rankWithinSite(rows, row))
                                .thenComparing(row -> Objects.equals(row.site(), own))
                        : usableFirst.thenComparing(row -> !prefers(row.site()));
        return rows.stream().filter(row -> allows(row.site())).sorted(order).toList();
    }

    /// Returns how many standbys of its site precede this one.
    private static long rankWithinSite(List<StandbyRow> rows, StandbyRow row) {
        return rows.stream()
                .takeWhile(other -> !other.equals(row))
                .filter(other -> Objects.equals(other.site(), row.site()))
                .count();
    }
}
