package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.pg.sql.RemoteSession.Row;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the defaults of `synchronous_commit` under which a commit does not wait for a standby. A
/// value that a session sets for itself cannot be seen.
///
/// A subscription has its own default, which is `off`. The publisher discards what the subscriber
/// has confirmed, so rows that a failover loses are never sent again.
final class SynchronousCommitCheck implements Check<CheckedServer> {

    /// This cluster replicates synchronously, but it subscribes to another database with the
    /// default `synchronous_commit = off`. The subscription confirms rows to the publisher before a
    /// standby has them, so a failover can lose them for good.
    ///
    /// In the subscription's database, run `ALTER SUBSCRIPTION name SET (synchronous_commit =
    /// 'on')`. Each transaction that it applies then waits for a standby. If you accept the risk
    /// instead, set `'local'`. That ends the alarm, but the line `Health:` still says that commits
    /// could be lost.
    private static final AlarmCode SUBSCRIPTION =
            AlarmCode.warning(
                    "subscription_not_synchronous", "Subscription does not wait for a standby");

    /// Excludes the subscriptions with which Citus moves shards, because it restarts a move after a
    /// failover.
    private static final String OF_SUBSCRIPTIONS =
            """
            UNION ALL
            SELECT 'a subscription', subsynccommit, quote_ident(subname) FROM pg_subscription
             WHERE subenabled AND subname !~ '^citus_shard_'\
            """;

    /// Where such defaults are set, such as "a database". The list is published, so it contains no
    /// names of roles or databases.
    private volatile @Nullable List<String> published;

    @Override
    public String id() {
        return MemberObservations.COMMIT_CHECK;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        List<Row> rows = server.rows(query(server.version()));
        published = rows.stream().map(row -> row.text(0)).distinct().toList();
        List<String> subscriptions =
                rows.stream().map(row -> row.text(1)).filter(name -> !name.isEmpty()).toList();
        return server.waitsForStandbys() ? findings(subscriptions) : List.of();
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.asynchronousCommit = published;
    }

    /// Returns a query for the scope of each default, with the quoted name of an enabled
    /// subscription whose `synchronous_commit` is `off`. The value `local` is assumed to be
    /// deliberate.
    ///
    /// The query also reads `pg_file_settings`, because a default of the agent's own role hides
    /// that of the server.
    private static String query(int version) {
        return """
        SELECT DISTINCT scope, CASE WHEN lower(setting) <> 'local' THEN name END FROM (
          SELECT 'the server' AS scope, setting, NULL::text AS name FROM pg_settings
           WHERE name = 'synchronous_commit' AND source NOT IN ('user', 'database', 'database user')
          UNION ALL
          SELECT 'the server', setting, NULL FROM pg_file_settings WHERE lower(name) = 'synchronous_commit' AND applied
          UNION ALL
          SELECT CASE WHEN setrole = 0 THEN 'a database' ELSE 'a role' END, split_part(entry, '=', 2), NULL
            FROM pg_db_role_setting, unnest(setconfig) entry WHERE entry LIKE 'synchronous_commit=%%'
          %s) defaults
         WHERE lower(setting) IN ('local', 'off', 'false', 'no', '0') ORDER BY 1, 2\
        """
                .formatted(version >= 100_000 ? OF_SUBSCRIPTIONS : "");
    }

    private static List<Finding> findings(List<String> subscriptions) {
        if (subscriptions.isEmpty()) {
            return List.of();
        }
        String first = subscriptions.getFirst();
        int more = subscriptions.size() - 1;
        return List.of(
                SUBSCRIPTION.finding(
                        "a failover could lose rows of subscription %s%s, whose commits do not wait for a standby"
                                .formatted(first, more > 0 ? " and " + more + " more" : ""),
                        "in its database, run ALTER SUBSCRIPTION %s SET (synchronous_commit = 'on'), or set 'local' to accept that"
                                .formatted(first)));
    }
}
