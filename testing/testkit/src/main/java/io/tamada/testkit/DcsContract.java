package io.tamada.testkit;

import static io.tamada.testkit.internal.LeaseAssertions.assertBeforeExpiry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WakeUps.Hint;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// The contract tests for every [DistributedConfigStore]. A backend's test extends this class and
/// supplies a [DcsHarness].
///
/// ```java
/// class MyStoreTest extends DcsContract {
///     protected DcsHarness newHarness() {
///         return new MyHarness();
///     }
/// }
/// ```
///
/// Most of the run time is spent waiting for leases to expire. Each test has its own cluster, so
/// those tests run concurrently if `junit.jupiter.execution.parallel.enabled` is set.
///
/// Tests are never overridden. Permitted differences between backends are declared in
/// [DcsCapabilities].
public abstract class DcsContract {

    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final SystemId SYSTEM = new SystemId("7366891110011223344");
    private static final Duration SHORT_CALL = Duration.ofMillis(500);

    private final List<DistributedConfigStore> opened = new ArrayList<>();
    private @Nullable DcsHarness made;

    /// For subclasses.
    protected DcsContract() {}

    /// Creates a harness with an empty cluster.
    protected abstract DcsHarness newHarness() throws Exception;

    @BeforeEach
    final void make_a_cluster() throws Exception {
        made = newHarness();
    }

    @AfterEach
    final void end_the_cluster() throws Exception {
        opened.forEach(DistributedConfigStore::close);
        opened.clear();
        if (made != null) {
            made.close();
        }
    }

    private DcsHarness harness() {
        return Objects.requireNonNull(made);
    }

    /// The TTL of leases and sessions that are meant to expire.
    private Duration brief() {
        return harness().ttl();
    }

    /// The TTL of leases and sessions that must not expire, even if a busy host stalls.
    private Duration lasting() {
        return brief().multipliedBy(10);
    }

    private DistributedConfigStore open(MemberName member) {
        return open(member, lasting());
    }

    private DistributedConfigStore open(MemberName member, Duration ttl) {
        DistributedConfigStore store = harness().open(member, ttl);
        opened.add(store);
        return store;
    }

    private Deadline by() {
        return Deadline.after(harness().time(), harness().patience());
    }

    /// Returns the earliest time at which a lease or session can expire if it is requested now.
    private Deadline expiryOf(Duration ttl) {
        return Deadline.after(harness().time(), ttl);
    }

    private void assertMemberUntil(Deadline expiry, DistributedConfigStore reader)
            throws InterruptedException {
        ClusterView view = view(reader);
        assertBeforeExpiry(expiry, () -> assertThat(view.members()).containsKey(A));
    }

    private void assertRefusedUntil(Deadline expiry, DistributedConfigStore other)
            throws InterruptedException {
        LeaseResult result = acquire(other, B);
        assertBeforeExpiry(expiry, () -> refused(result));
    }

    private LeaseGrant renewBefore(
            Deadline expiry, DistributedConfigStore store, LeaseGrant held, Duration ttl)
            throws InterruptedException {
        LeaseResult result = renew(store, held, ttl);
        assertBeforeExpiry(expiry, () -> granted(result));
        return granted(result);
    }

    private Deadline shortly() {
        return Deadline.after(harness().time(), SHORT_CALL);
    }

    private ClusterView view(DistributedConfigStore store) throws InterruptedException {
        return switch (store.read(by())) {
            case ReadResult.Seen(ClusterView view) -> view;
            case ReadResult.Unknown(String problem) ->
                    throw new AssertionError("cannot read the DCS: " + problem);
        };
    }

    private Revision write(DistributedConfigStore store, DcsEntry entry)
            throws InterruptedException {
        return applied(store.write(entry, Precondition.whatever(), by()));
    }

    private static Revision applied(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Applied.class);
        return ((WriteResult.Applied) result).revision();
    }

    private static void refused(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Refused.class);
    }

    private LeaseResult acquire(DistributedConfigStore store, MemberName self)
            throws InterruptedException {
        return acquire(store, self, lasting());
    }

    private LeaseResult acquire(DistributedConfigStore store, MemberName self, Duration ttl)
            throws InterruptedException {
        return store.acquireLeader(new LeaseRequest(self, ttl, LeaseRequest.Mode.IF_FREE), by());
    }

    private LeaseResult renew(DistributedConfigStore store, LeaseGrant held)
            throws InterruptedException {
        return renew(store, held, lasting());
    }

    private LeaseResult renew(DistributedConfigStore store, LeaseGrant held, Duration ttl)
            throws InterruptedException {
        return store.renewLeader(new LeaseRenewal(held, ttl), by());
    }

    private static LeaseGrant granted(LeaseResult result) {
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
        return ((LeaseResult.Granted) result).grant();
    }

    private static void refused(LeaseResult result) {
        assertThat(result).isInstanceOf(LeaseResult.Refused.class);
    }

    private static DcsEntry.Config config(Object value) {
        return new DcsEntry.Config(ConfigDocument.of(Map.of("value", value)));
    }

    private static DcsEntry.Member member(MemberName name) {
        return new DcsEntry.Member(
                MemberStatus.builder(name)
                        .connUrl("postgres://127.0.0.1:5432/postgres")
                        .apiUrl("http://127.0.0.1:8008/patroni")
                        .version("4.1.4")
                        .position(Lsn.of(50331744))
                        .timeline(Timeline.of(3))
                        .build());
    }

    /// Lets time pass until the condition holds. Some backends expire a session at twice its TTL,
    /// or slightly later.
    private void passUntil(String what, Callable<Boolean> condition) throws Exception {
        for (int i = 0; i < 80; i++) {
            if (condition.call()) {
                return;
            }
            harness().pass(brief().dividedBy(10));
        }
        throw new AssertionError("timed out waiting until " + what);
    }

    @Test
    void claims_the_capabilities_that_are_expected() {
        assertThat(open(A).capabilities()).isEqualTo(harness().capabilities());
    }

    @Nested
    class Reading {

        @Test
        void a_cluster_without_keys_reads_as_empty() throws InterruptedException {
            ClusterView view = view(open(A));
            assertThat(view.initialization()).isEqualTo(new Initialization.Absent());
            assertThat(view.config()).isNull();
            assertThat(view.leader().isFree()).isTrue();
            assertThat(view.members()).isEmpty();
            assertThat(view.status()).isEqualTo(ClusterStatus.UNKNOWN);
            assertThat(view.sync()).isEqualTo(new Versioned<>(SyncState.EMPTY, ClusterView.ABSENT));
            assertThat(view.failover()).isNull();
            assertThat(view.history()).isNull();
            assertThat(view.failsafe())
                    .isEqualTo(new Versioned<>(FailsafeList.EMPTY, ClusterView.ABSENT));
            assertThat(view.problems()).isEmpty();
        }

        @Test
        void every_entry_reads_back_as_it_was_written() throws InterruptedException {
            DistributedConfigStore store = open(A);
            ConfigDocument document =
                    ConfigDocument.of(
                            Map.of("ttl", 30L, "postgresql", Map.of("ä", List.of(1L, true))));
            ClusterStatus status =
                    new ClusterStatus(
                            Lsn.of(1L << 40),
                            Map.of("a", Lsn.of(5)),
                            Set.of("a", "b"),
                            Lineage.parse("1@0/0 2@0/7#9"),
                            new ClusterStatus.Reservation(Timeline.of(4), B));
            SyncState sync = SyncState.of(A, List.of(B, MemberName.of("c")), 1);
            FailoverRequest failover =
                    new FailoverRequest.Switchover(
                            A, B, new FailoverRequest.Schedule("someday", null));
            TimelineHistory history =
                    new TimelineHistory(
                            List.of(
                                    new TimelineHistory.Switch(
                                            Timeline.FIRST,
                                            Lsn.of(7),
                                            "no recovery target specified",
                                            "2026-11-23T18:03:47+00:00",
                                            "a")));
            write(store, new DcsEntry.Initialize(SYSTEM));
            Revision configured = write(store, new DcsEntry.Config(document));
            write(store, new DcsEntry.Status(status));
            Revision synced = write(store, new DcsEntry.Sync(sync));
            Revision requested = write(store, new DcsEntry.Failover(failover));
            write(store, new DcsEntry.History(history));
            FailsafeList failsafe =
                    new FailsafeList(Map.of(A, "http://a/patroni"), Duration.ofSeconds(30));
            Revision listed = write(store, new DcsEntry.Failsafe(failsafe));
            ConfigDocument upgrade = ConfigDocument.of(Map.of("phase", "preparing"));
            Revision recorded = write(store, new DcsEntry.Upgrade(upgrade));
            write(store, member(A));

            ClusterView view = view(store);
            assertThat(view.initialization()).isEqualTo(new Initialization.Done(SYSTEM));
            assertThat(view.config()).isEqualTo(new Versioned<>(document, configured));
            assertThat(view.status()).isEqualTo(status);
            assertThat(view.sync()).isEqualTo(new Versioned<>(sync, synced));
            assertThat(view.failover()).isEqualTo(new Versioned<>(failover, requested));
            assertThat(view.history()).isEqualTo(history);
            assertThat(view.failsafe()).isEqualTo(new Versioned<>(failsafe, listed));
            assertThat(view.upgrade()).isEqualTo(new Versioned<>(upgrade, recorded));
            assertThat(view.members()).isEqualTo(Map.of(A, member(A).status()));
        }

        @Test
        void a_read_sees_what_another_store_wrote_before_it() throws InterruptedException {
            DistributedConfigStore writer = open(A);
            DistributedConfigStore reader = open(B);
            for (long i = 0; i < harness().fuzzRounds(); i++) {
                Revision revision = write(writer, config(i));
                assertThat(view(reader).config())
                        .isEqualTo(new Versioned<>(config(i).document(), revision));
            }
        }

        @Test
        void a_recent_read_shows_before_long_what_others_wrote() throws InterruptedException {
            DistributedConfigStore leader = open(A);
            DistributedConfigStore reader = open(B);
            reader.watch(_ -> {});
            LeaseGrant[] held = {granted(acquire(leader, A))};
            write(leader, config(1L));
            Eventually.await(
                    "the new settings are seen",
                    () -> {
                        held[0] = granted(renew(leader, held[0]));
                        return reader.readRecent(by()) instanceof ReadResult.Seen(ClusterView view)
                                && view.leader().isHeldBy(A)
                                && view.config() != null
                                && view.config().value().equals(config(1L).document());
                    });
        }

        @Test
        void a_recent_read_shows_at_once_what_we_wrote_ourselves() throws InterruptedException {
            DistributedConfigStore store = open(A);
            store.watch(_ -> {});
            LeaseGrant held = granted(acquire(store, A));
            view(store);
            for (long i = 0; i < harness().fuzzRounds(); i++) {
                Revision revision = write(store, config(i));
                held = granted(renew(store, held));
                assertThat(recentView(store).config())
                        .isEqualTo(new Versioned<>(config(i).document(), revision));
                applied(store.delete(DcsKey.CONFIG, Precondition.whatever(), by()));
                assertThat(recentView(store).config()).isNull();
                Revision again = write(store, config(i));
                applied(store.delete(DcsKey.CONFIG, Precondition.at(again), by()));
                assertThat(recentView(store).config()).isNull();
                applied(store.releaseLeader(held, by()));
                assertThat(recentView(store).leader().isFree()).isTrue();
                held = granted(acquire(store, A));
            }
        }

        private ClusterView recentView(DistributedConfigStore store) throws InterruptedException {
            return store.readRecent(by()) instanceof ReadResult.Seen(ClusterView view)
                    ? view
                    : ClusterView.EMPTY;
        }

        @Test
        void a_tool_that_is_no_member_reads_too() throws InterruptedException {
            write(open(A), member(A));
            DistributedConfigStore tool = harness().open(null, lasting());
            opened.add(tool);
            assertThat(view(tool).members()).containsKey(A);
        }

        @Test
        void a_long_value_survives() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DcsEntry.Config large = config("ß𝄞\\\"\n".repeat(2_000));
            Revision revision = write(store, large);
            assertThat(view(store).config()).isEqualTo(new Versioned<>(large.document(), revision));
        }
    }

    @Nested
    class Writing {

        @Test
        void what_must_be_absent_is_created_once() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            Revision claim =
                    applied(
                            store.write(
                                    new DcsEntry.Initialize(null), Precondition.absent(), by()));
            refused(other.write(new DcsEntry.Initialize(SYSTEM), Precondition.absent(), by()));
            assertThat(view(other).initialization())
                    .isEqualTo(new Initialization.InProgress(claim));
        }

        @Test
        void a_write_at_the_revision_that_was_read_is_applied() throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision first = write(store, config(1L));
            Revision second = applied(store.write(config(2L), Precondition.at(first), by()));
            assertThat(second).isNotEqualTo(first);
            assertThat(view(store).config())
                    .isEqualTo(new Versioned<>(config(2L).document(), second));
        }

        @Test
        void a_write_at_an_older_revision_is_refused_and_changes_nothing()
                throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision first = write(store, config(1L));
            Revision second = write(store, config(2L));
            refused(store.write(config(3L), Precondition.at(first), by()));
            assertThat(view(store).config())
                    .isEqualTo(new Versioned<>(config(2L).document(), second));
        }

        /// If the earlier revision came back, the members would conclude that the DCS was restored
        /// from a backup, and would undo the write.
        @Test
        void an_earlier_value_gets_a_new_revision_or_one_of_its_content()
                throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision first = write(store, config(1L));
            write(store, config(2L));
            Revision again = write(store, config(1L));
            assertThat(again.isOfContent() || !again.equals(first)).isTrue();
        }

        @Test
        void the_first_revision_of_a_key_guards_like_any_other() throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision created = applied(store.write(config(1L), Precondition.absent(), by()));
            applied(open(B).write(config(2L), Precondition.at(created), by()));
            refused(store.write(config(3L), Precondition.at(created), by()));
        }

        @Test
        void a_write_at_the_revision_of_a_deleted_key_is_refused() throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision revision = write(store, new DcsEntry.Sync(SyncState.of(A, List.of(B), 0)));
            applied(store.delete(DcsKey.SYNC, Precondition.at(revision), by()));
            refused(
                    store.write(
                            new DcsEntry.Sync(SyncState.of(A, List.of(), 0)),
                            Precondition.at(revision),
                            by()));
            assertThat(view(store).sync().value()).isEqualTo(SyncState.EMPTY);
        }

        @Test
        void a_key_that_is_created_again_has_none_of_its_earlier_revisions()
                throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            List<Revision> earlier = List.of(write(store, config(1L)), write(store, config(2L)));
            applied(other.delete(DcsKey.CONFIG, Precondition.whatever(), by()));
            for (long value = 3; value < 5; value++) {
                assertThat(write(other, config(value))).isNotIn(earlier);
                for (Revision stale : earlier) {
                    refused(store.write(config(0L), Precondition.at(stale), by()));
                    refused(store.delete(DcsKey.CONFIG, Precondition.at(stale), by()));
                }
            }
        }

        @Test
        void another_cluster_is_neither_read_nor_deleted() throws Exception {
            DistributedConfigStore store = open(A);
            DistributedConfigStore given = harness().openNeighbor().orElse(null);
            try (DcsHarness second = given == null ? newHarness() : null;
                    DistributedConfigStore neighbor =
                            second == null
                                    ? Objects.requireNonNull(given)
                                    : second.open(null, lasting())) {
                write(neighbor, config(1L));
                Assumptions.assumeTrue(
                        second == null || view(store).config() == null,
                        "a second harness has the same cluster; implement openNeighbor");
                assertThat(view(store).config()).isNull();
                write(store, config(2L));
                applied(store.deleteCluster(by()));
                assertThat(view(neighbor).config())
                        .isNotNull()
                        .extracting(Versioned::value)
                        .isEqualTo(config(1L).document());
            }
        }

        @Test
        void what_reads_as_absent_can_be_written_at_that_revision() throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision absent = view(store).sync().revision();
            DcsEntry.Sync entry = new DcsEntry.Sync(SyncState.of(A, List.of(), 0));
            applied(store.write(entry, Precondition.at(absent), by()));
            refused(store.write(entry, Precondition.at(absent), by()));
        }

        @Test
        void a_delete_at_an_older_revision_is_refused() throws InterruptedException {
            DistributedConfigStore store = open(A);
            Revision first = write(store, config(1L));
            write(store, config(2L));
            refused(store.delete(DcsKey.CONFIG, Precondition.at(first), by()));
            assertThat(view(store).config()).isNotNull();
        }

        @Test
        void deleting_what_is_not_there_is_applied() throws InterruptedException {
            DistributedConfigStore store = open(A);
            applied(store.delete(DcsKey.SYNC, Precondition.whatever(), by()));
        }

        @Test
        void an_emptied_request_is_no_request() throws InterruptedException {
            DistributedConfigStore store = open(A);
            write(store, new DcsEntry.Failover(new FailoverRequest.Failover(B)));
            write(store, new DcsEntry.Failover(null));
            assertThat(view(store).failover()).isNull();
        }

        @Test
        void a_deleted_cluster_has_no_key_left() throws InterruptedException {
            DistributedConfigStore store = open(A);
            granted(acquire(store, A));
            write(store, member(A));
            write(store, config(1L));
            write(store, new DcsEntry.Initialize(SYSTEM));
            applied(store.deleteCluster(by()));
            ClusterView view = view(open(B));
            assertThat(view.initialization()).isEqualTo(new Initialization.Absent());
            assertThat(view.config()).isNull();
            assertThat(view.leader().isFree()).isTrue();
        }
    }

    @Nested
    class Leasing {

        @Test
        void a_free_key_is_granted_for_at_least_the_time_asked_for() throws InterruptedException {
            DistributedConfigStore store = open(A);
            LeaseGrant grant = granted(acquire(store, A));
            assertThat(grant.holder()).isEqualTo(A);
            assertThat(grant.ttl()).isGreaterThanOrEqualTo(lasting());
            assertThat(view(open(B)).leader())
                    .isEqualTo(new LeaderKey.HeldBy(A, grant.revision(), grant.session()));
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_lease_lasts_as_long_as_it_was_granted() throws InterruptedException {
            DistributedConfigStore store = open(A, brief());
            Deadline sent = expiryOf(Duration.ZERO);
            assertLasts(granted(acquire(store, A, brief())), sent);
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_renewal_lasts_as_long_as_it_was_granted() throws InterruptedException {
            DistributedConfigStore store = open(A, brief());
            Deadline expiry = expiryOf(brief());
            LeaseGrant first = granted(acquire(store, A, brief()));
            harness().pass(brief().dividedBy(2));
            Deadline sent = expiryOf(Duration.ZERO);
            assertLasts(renewBefore(expiry, store, first, brief()), sent);
        }

        /// Asserts that the lease lasts for the granted time, counted from when the request was
        /// sent. Its holder accepts writes for that long.
        private void assertLasts(LeaseGrant grant, Deadline sent) throws InterruptedException {
            DistributedConfigStore other = open(B);
            long end = sent.atNanos() + grant.ttl().toNanos();
            while (harness().time().nanos() - end < 0) {
                LeaseResult result = acquire(other, B);
                if (harness().time().nanos() - end < 0) {
                    refused(result);
                }
                harness().pass(grant.ttl().dividedBy(50));
            }
        }

        @Test
        void a_held_key_is_refused_to_others() throws InterruptedException {
            granted(acquire(open(A), A));
            refused(acquire(open(B), B));
        }

        @Test
        void who_holds_the_key_is_granted_it_again() throws InterruptedException {
            DistributedConfigStore store = open(A);
            LeaseGrant first = granted(acquire(store, A));
            LeaseGrant second = granted(acquire(store, A));
            granted(renew(store, second));
            assertThat(second.session()).isEqualTo(first.session());
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_renewed_lease_outlives_its_ttl() throws InterruptedException {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            Deadline expiry = expiryOf(brief());
            LeaseGrant grant = granted(acquire(store, A, brief()));
            for (int i = 0; i < 25; i++) {
                harness().pass(brief().dividedBy(10));
                Deadline next = expiryOf(brief());
                grant = renewBefore(expiry, store, grant, brief());
                expiry = next;
                assertRefusedUntil(expiry, other);
            }
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_lease_that_is_not_renewed_runs_out_and_stays_lost() throws Exception {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            LeaseGrant lost = granted(acquire(store, A, brief()));
            passUntil("the lease has expired", () -> view(other).leader().isFree());
            LeaseGrant won = granted(acquire(other, B));
            refused(renew(store, lost, brief()));
            refused(acquire(store, A, brief()));
            refused(store.releaseLeader(lost, by()));
            granted(renew(other, won));
            assertThat(view(store).leader().isHeldBy(B)).isTrue();
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_lease_that_ran_out_is_not_renewed_even_if_nobody_took_it() throws Exception {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            LeaseGrant lost = granted(acquire(store, A, brief()));
            passUntil("the lease has expired", () -> view(other).leader().isFree());
            refused(renew(store, lost, brief()));
            assertThat(view(other).leader().isFree()).isTrue();
            granted(acquire(store, A, brief()));
        }

        @Test
        void a_released_key_is_free_at_once_and_the_member_stays() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            write(store, member(A));
            LeaseGrant held = granted(acquire(store, A));
            applied(store.releaseLeader(held, by()));
            granted(acquire(other, B));
            refused(renew(store, held));
            assertThat(view(other).members()).containsKey(A);
        }

        @Test
        void only_the_holder_releases() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            LeaseGrant released = granted(acquire(store, A));
            applied(store.releaseLeader(released, by()));
            granted(acquire(other, B));
            refused(store.releaseLeader(released, by()));
            assertThat(view(store).leader().isHeldBy(B)).isTrue();
        }

        @Test
        void taking_overwrites_whoever_holds_the_key() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            LeaseGrant held = granted(acquire(store, A));
            LeaseGrant taken =
                    granted(
                            other.acquireLeader(
                                    new LeaseRequest(B, lasting(), LeaseRequest.Mode.TAKE), by()));
            refused(renew(store, held));
            granted(renew(other, taken));
        }

        @Test
        void a_leader_that_has_lost_the_key_does_not_overwrite_a_later_status()
                throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            var stale = new DcsEntry.Status(ClusterStatus.UNKNOWN.withOptime(Lsn.of(100)));
            granted(acquire(store, A));
            write(store, stale);
            granted(
                    other.acquireLeader(
                            new LeaseRequest(B, lasting(), LeaseRequest.Mode.TAKE), by()));
            write(other, new DcsEntry.Status(ClusterStatus.UNKNOWN.withOptime(Lsn.of(200))));

            refused(store.write(stale, Precondition.whatever(), by()));
            assertThat(view(store).status().optime()).isEqualTo(Lsn.of(200));
            refused(store.write(stale, Precondition.whatever(), by()));

            granted(
                    store.acquireLeader(
                            new LeaseRequest(A, lasting(), LeaseRequest.Mode.TAKE), by()));
            write(store, stale);
        }

        @Test
        void a_process_that_starts_again_gets_its_own_key_back_at_once()
                throws InterruptedException {
            DistributedConfigStore before = open(A);
            LeaseGrant old = granted(acquire(before, A));
            DistributedConfigStore after = open(A);
            LeaseGrant fresh = granted(acquire(after, A));
            refused(renew(before, old));
            granted(renew(after, fresh));
            refused(acquire(open(B), B));
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_member_that_keeps_its_session_stays() throws InterruptedException {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            Deadline expiry = expiryOf(brief());
            write(store, member(A));
            for (int i = 0; i < 25; i++) {
                harness().pass(brief().dividedBy(10));
                Deadline next = expiryOf(brief());
                WriteResult kept = store.keepSession(brief(), by());
                assertBeforeExpiry(expiry, () -> applied(kept));
                expiry = next;
            }
            assertMemberUntil(expiry, other);
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_member_that_does_not_keep_its_session_vanishes_where_the_store_ends_sessions()
                throws Exception {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            write(store, member(A));
            if (harness().capabilities().expiry() != DcsCapabilities.Expiry.STORE) {
                harness().pass(brief().multipliedBy(2));
                assertThat(view(other).members()).containsKey(A);
                return;
            }
            passUntil("the member is gone", () -> view(other).members().isEmpty());
            refused(store.keepSession(brief(), by()));
            Deadline expiry = expiryOf(brief());
            write(store, member(A));
            assertMemberUntil(expiry, other);
            WriteResult kept = store.keepSession(brief(), by());
            assertBeforeExpiry(expiry, () -> applied(kept));
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_member_entry_is_written_even_when_the_session_was_lost_unnoticed() throws Exception {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            write(store, member(A));
            LeaseGrant lost = granted(acquire(store, A, brief()));
            passUntil("the lease has expired", () -> view(other).leader().isFree());
            Deadline expiry = expiryOf(brief());
            write(store, member(A));
            assertMemberUntil(expiry, other);
            refused(renew(store, lost, brief()));
            assertThat(view(other).leader().isFree()).isTrue();
            if (harness().capabilities().expiry() == DcsCapabilities.Expiry.STORE) {
                passUntil("the member is gone again", () -> view(other).members().isEmpty());
            }
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void another_ttl_keeps_the_leader_and_the_member() throws Exception {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            Deadline first = expiryOf(brief());
            write(store, member(A));
            LeaseGrant held = granted(acquire(store, A, brief()));
            Duration longer = brief().multipliedBy(3);
            Deadline second = expiryOf(longer);
            LeaseGrant renewed = renewBefore(first, store, held, longer);
            assertThat(renewed.ttl()).isGreaterThanOrEqualTo(longer);
            assertMemberUntil(first, other);
            harness().pass(brief().multipliedBy(2));
            assertRefusedUntil(second, other);
            assertMemberUntil(second, other);
            Deadline third = expiryOf(brief());
            renewBefore(second, store, renewed, brief());
            assertRefusedUntil(third, other);
            passUntil("the shorter lease has expired", () -> view(other).leader().isFree());
        }
    }

    @Nested
    class Watching {

        private final Queue<Hint> hints = new ConcurrentLinkedQueue<>();

        private void awaitHint(Queue<Hint> heard, Hint wanted) {
            Eventually.await(
                    "a hint about " + wanted + " arrives",
                    () -> {
                        if (!heard.contains(wanted)) {
                            harness().pass(brief().dividedBy(20));
                        }
                        return heard.contains(wanted);
                    });
        }

        /// Subscribes, and waits until changes are reported: a new subscription may lag.
        private Subscription listen(DistributedConfigStore store, Queue<Hint> heard) {
            Subscription watch = store.watch(heard::add);
            AtomicLong changes = new AtomicLong();
            Eventually.await(
                    "a configuration change is reported",
                    () -> {
                        write(store, config(changes.incrementAndGet()));
                        harness().pass(brief().dividedBy(20));
                        return heard.contains(Hint.CONFIG);
                    });
            return watch;
        }

        @Test
        void a_change_of_leader_wakes_the_others() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            view(other);
            Subscription watch = listen(other, hints);
            LeaseGrant held = granted(acquire(store, A));
            awaitHint(hints, Hint.LEADER);
            hints.clear();
            applied(store.releaseLeader(held, by()));
            awaitHint(hints, Hint.LEADER);
            watch.close();
        }

        /// A change notification may be about the acquisition of the lease rather than its expiry.
        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_lease_that_runs_out_wakes_the_others() throws InterruptedException {
            DistributedConfigStore store = open(A, brief());
            DistributedConfigStore other = open(B);
            granted(acquire(store, A, brief()));
            view(other);
            other.watch(hints::add);
            do {
                awaitHint(hints, Hint.LEADER);
                hints.remove(Hint.LEADER);
            } while (!view(other).leader().isFree());
        }

        @Test
        void who_leads_and_watches_is_not_granted_what_was_taken() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            store.watch(hints::add);
            LeaseGrant held = granted(acquire(store, A));
            granted(renew(store, held));
            granted(
                    other.acquireLeader(
                            new LeaseRequest(B, lasting(), LeaseRequest.Mode.TAKE), by()));
            Eventually.await(
                    "the loss is noticed", () -> renew(store, held) instanceof LeaseResult.Refused);
        }

        /// Followers count the leader's lease from when they see its renewal in the member key.
        @Test
        void a_published_lease_renewal_wakes_the_others() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            if (store.capabilities().expiry() != DcsCapabilities.Expiry.STORE) {
                // No renewals are published.
                return;
            }
            view(other);
            listen(other, hints);
            for (String renewal : List.of("1", "2", "3")) {
                hints.clear();
                write(
                        store,
                        new DcsEntry.Member(
                                MemberStatus.builder(A)
                                        .apiUrl("http://127.0.0.1:8008/patroni")
                                        .extra(MemberExtras.builder().leaseRenewal(renewal).build())
                                        .build()));
                awaitHint(hints, Hint.MEMBERS);
            }
        }

        @Test
        void requests_and_settings_wake_everybody() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            view(other);
            listen(other, hints);
            write(store, new DcsEntry.Failover(new FailoverRequest.Failover(B)));
            awaitHint(hints, Hint.FAILOVER);
        }

        @Test
        void a_closed_subscription_hears_nothing_more() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            view(other);
            Subscription closed = other.watch(hints::add);
            closed.close();
            closed.close();
            Queue<Hint> heard = new ConcurrentLinkedQueue<>();
            // This notification arrives after any that were in flight when the first subscription
            // was closed.
            listen(other, heard);
            hints.clear();
            granted(acquire(store, A));
            awaitHint(heard, Hint.LEADER);
            assertThat(hints).isEmpty();
        }
    }

    /// These tests do not run concurrently with the other tests of the contract.
    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Embedding {

        @Test
        void a_lease_is_renewed_while_all_carriers_and_the_common_pool_are_busy()
                throws InterruptedException {
            try (BusyJvm _ = BusyJvm.start()) {
                DistributedConfigStore store = open(A);
                store.watch(_ -> {});
                LeaseGrant held = granted(acquire(store, A));
                for (int round = 0; round < 3; round++) {
                    held = granted(renew(store, held));
                    write(store, member(A));
                    assertThat(view(store).members()).containsKey(A);
                }
                applied(store.releaseLeader(held, by()));
            }
        }
    }

    @Nested
    class Closing {

        @Test
        void a_closed_store_leaves_its_lease_to_run_out() throws InterruptedException {
            DistributedConfigStore store = open(A);
            DistributedConfigStore other = open(B);
            write(store, member(A));
            granted(acquire(store, A));
            store.close();
            refused(acquire(other, B));
            assertThat(view(other).members()).containsKey(A);
            granted(acquire(open(A), A));
        }

        @Test
        void what_is_called_afterwards_is_unknown() throws InterruptedException {
            DistributedConfigStore store = open(A);
            LeaseGrant held = granted(acquire(store, A));
            store.close();
            store.close();
            assertThat(store.read(shortly())).isInstanceOf(ReadResult.Unknown.class);
            assertThat(store.write(config(1L), Precondition.whatever(), shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.renewLeader(new LeaseRenewal(held, lasting()), shortly()))
                    .isInstanceOf(LeaseResult.Unknown.class);
            store.watch(_ -> {}).close();
        }

        @Test
        void no_thread_outlives_its_store() throws InterruptedException {
            Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
            DistributedConfigStore store = open(A);
            store.watch(_ -> {});
            granted(acquire(store, A));
            view(store);
            store.close();
            Eventually.await(
                    "the threads of a closed DCS client have exited",
                    () -> {
                        List<String> left =
                                Thread.getAllStackTraces().keySet().stream()
                                        .filter(t ->
                                                !before.contains(t)
                                                        && t.isAlive()
                                                        && !harness().isShared(t))
                                        .map(Thread::getName)
                                        .toList();
                        assertThat(left).isEmpty();
                        return true;
                    });
        }
    }

    @Nested
    class Silence {

        @BeforeEach
        void the_store_can_be_silenced() {
            Assumptions.assumeTrue(
                    harness().canBeSilenced(),
                    "this backend's servers cannot be made unresponsive");
        }

        @Test
        void nothing_is_known_until_the_deadline_and_nothing_is_waited_for_after_it()
                throws InterruptedException {
            DistributedConfigStore store = open(A);
            LeaseGrant held = granted(acquire(store, A));
            harness().silence(true);
            // Far more than the calls' deadlines together, because a busy host may stall.
            Deadline late = expiryOf(harness().patience());
            assertThat(store.renewLeader(new LeaseRenewal(held, lasting()), shortly()))
                    .isInstanceOf(LeaseResult.Unknown.class);
            assertThat(store.keepSession(lasting(), shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.write(member(A), Precondition.whatever(), shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.releaseLeader(held, shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.read(shortly())).isInstanceOf(ReadResult.Unknown.class);
            assertThat(store.write(config(1L), Precondition.whatever(), shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(store.delete(DcsKey.SYNC, Precondition.whatever(), shortly()))
                    .isInstanceOf(WriteResult.Unknown.class);
            assertThat(late.hasPassed()).as("the calls have outlasted their deadlines").isFalse();
            harness().silence(false);
        }

        @Test
        void a_silent_store_grants_nothing() throws InterruptedException {
            DistributedConfigStore store = open(A);
            view(store);
            harness().silence(true);
            assertThat(
                            store.acquireLeader(
                                    new LeaseRequest(A, lasting(), LeaseRequest.Mode.IF_FREE),
                                    shortly()))
                    .isInstanceOf(LeaseResult.Unknown.class);
            harness().silence(false);
            Eventually.await(
                    "the DCS responds again",
                    () -> acquire(store, A) instanceof LeaseResult.Granted);
        }

        @Test
        void what_was_heard_before_it_is_not_told_for_long() throws InterruptedException {
            DistributedConfigStore leader = open(A, brief());
            DistributedConfigStore reader = open(B, brief());
            reader.watch(_ -> {});
            granted(acquire(leader, A, brief()));
            view(reader);
            harness().silence(true);
            Eventually.await(
                    "the cached state is invalidated",
                    () -> reader.readRecent(shortly()) instanceof ReadResult.Unknown);
            harness().silence(false);
        }

        @Test
        void after_it_the_store_works_again() throws InterruptedException {
            DistributedConfigStore store = open(A);
            write(store, config(1L));
            harness().silence(true);
            assertThat(store.read(shortly())).isInstanceOf(ReadResult.Unknown.class);
            harness().silence(false);
            Eventually.await(
                    "the DCS responds again", () -> store.read(by()) instanceof ReadResult.Seen);
            write(store, config(2L));
            assertThat(Objects.requireNonNull(view(store).config()).value())
                    .isEqualTo(config(2L).document());
        }

        @Test
        void an_interrupt_ends_the_wait() throws InterruptedException {
            DistributedConfigStore store = open(A);
            view(store);
            harness().silence(true);
            Thread.currentThread().interrupt();
            assertThatExceptionOfType(InterruptedException.class)
                    .isThrownBy(() -> store.write(config(1L), Precondition.whatever(), by()));
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            harness().silence(false);
        }
    }

    @Nested
    class Fuzz {

        private static final int CONTENDERS = 5;

        private void together(List<Callable<Void>> all) throws Exception {
            try (ExecutorService threads = PlatformThreads.pool("contender")) {
                for (Future<Void> future : threads.invokeAll(all)) {
                    future.get();
                }
            }
        }

        private MemberName contender(int i) {
            return MemberName.of("m" + i);
        }

        @Test
        void the_leader_key_has_one_holder_at_a_time() throws Exception {
            AtomicInteger holders = new AtomicInteger();
            AtomicInteger grants = new AtomicInteger();
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                MemberName self = contender(i);
                DistributedConfigStore store = open(self);
                all.add(() -> {
                    for (int round = 0; round < harness().fuzzRounds(); round++) {
                        if (acquire(store, self) instanceof LeaseResult.Granted(LeaseGrant grant)) {
                            grants.incrementAndGet();
                            assertThat(holders.incrementAndGet()).isEqualTo(1);
                            granted(renew(store, grant));
                            holders.decrementAndGet();
                            applied(store.releaseLeader(grant, by()));
                        }
                    }
                    return null;
                });
            }
            together(all);
            assertThat(grants).hasPositiveValue();
        }

        @Test
        @Execution(ExecutionMode.CONCURRENT)
        void a_key_that_ran_out_is_won_once_and_never_renewed_by_its_old_holder() throws Exception {
            DistributedConfigStore old = open(A, brief());
            LeaseGrant lost = granted(acquire(old, A, brief()));
            AtomicInteger winners = new AtomicInteger();
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                MemberName self = contender(i);
                DistributedConfigStore store = open(self);
                all.add(() -> {
                    if (acquire(store, self) instanceof LeaseResult.Granted) {
                        winners.incrementAndGet();
                    }
                    return null;
                });
            }
            passUntil(
                    "another member has acquired the lease",
                    () -> {
                        together(all);
                        return winners.get() > 0;
                    });
            assertThat(winners).hasValue(1);
            refused(renew(old, lost, brief()));
        }

        @Test
        void no_guarded_write_is_lost_or_counted_twice() throws Exception {
            write(open(A), config(0L));
            AtomicInteger applied = new AtomicInteger();
            AtomicInteger unknown = new AtomicInteger();
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                DistributedConfigStore store = open(contender(i));
                all.add(() -> {
                    for (int round = 0; round < harness().fuzzRounds(); round++) {
                        Versioned<ConfigDocument> now =
                                Objects.requireNonNull(view(store).config());
                        long value = (Long) Objects.requireNonNull(now.value().at("value"));
                        switch (store.write(
                                config(value + 1), Precondition.at(now.revision()), by())) {
                            case WriteResult.Applied _ -> applied.incrementAndGet();
                            case WriteResult.Unknown _ -> unknown.incrementAndGet();
                            case WriteResult.Refused _ -> {}
                        }
                    }
                    return null;
                });
            }
            together(all);
            Object last = Objects.requireNonNull(view(open(B)).config()).value().at("value");
            assertThat((Long) last)
                    .isBetween((long) applied.get(), (long) applied.get() + unknown.get());
            assertThat(applied).hasPositiveValue();
        }

        @Test
        void one_of_many_creates_what_must_be_absent() throws Exception {
            AtomicInteger created = new AtomicInteger();
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                DistributedConfigStore store = open(contender(i));
                all.add(() -> {
                    if (store.write(new DcsEntry.Initialize(null), Precondition.absent(), by())
                            .isApplied()) {
                        created.incrementAndGet();
                    }
                    return null;
                });
            }
            together(all);
            assertThat(created).hasValue(1);
        }

        @Test
        void concurrent_first_calls_open_one_session() throws Exception {
            DistributedConfigStore store = open(A);
            Set<Revision> sessions = java.util.concurrent.ConcurrentHashMap.newKeySet();
            List<Callable<Void>> all = new ArrayList<>();
            for (int i = 0; i < CONTENDERS; i++) {
                all.add(() -> {
                    sessions.add(applied(store.keepSession(lasting(), by())));
                    return null;
                });
            }
            together(all);
            assertThat(sessions).hasSize(1);
        }

        @Test
        void another_ttl_leaves_no_gap_in_which_others_are_granted() throws Exception {
            DistributedConfigStore store = open(A);
            LeaseGrant[] held = {granted(acquire(store, A))};
            List<Callable<Void>> all = new ArrayList<>();
            all.add(() -> {
                for (int round = 0; round < harness().fuzzRounds(); round++) {
                    Duration wanted = brief().multipliedBy(5 + round % 2);
                    held[0] = granted(store.renewLeader(new LeaseRenewal(held[0], wanted), by()));
                }
                return null;
            });
            for (int i = 0; i < CONTENDERS; i++) {
                MemberName self = contender(i);
                DistributedConfigStore other = open(self);
                all.add(() -> {
                    for (int round = 0; round < harness().fuzzRounds(); round++) {
                        refused(acquire(other, self));
                    }
                    return null;
                });
            }
            together(all);
            granted(renew(store, held[0]));
        }
    }

    @Nested
    class Fleet {

        private static final ClusterId DEMO = new ClusterId("demo", null);
        private static final ClusterId DEMO2 = new ClusterId("demo2", null);

        private DcsConnection connect() {
            DcsConnection connection = harness().connect().orElse(null);
            Assumptions.assumeTrue(connection != null, "the harness does not implement connect");
            return Objects.requireNonNull(connection);
        }

        @Test
        void a_connection_lists_each_cluster_and_citus_group_once() throws Exception {
            List<ClusterId> all =
                    List.of(new ClusterId("citus", 0), new ClusterId("citus", 12), DEMO, DEMO2);
            try (DcsConnection connection = connect()) {
                assertThat(connection.clusters(by()))
                        .isEqualTo(new DcsConnection.Listing.Seen(List.of()));
                for (ClusterId cluster : all) {
                    try (DistributedConfigStore store = connection.open(cluster)) {
                        write(store, new DcsEntry.Initialize(SYSTEM));
                        write(store, config(1L));
                    }
                }
                assertThat(connection.clusters(by()))
                        .isEqualTo(new DcsConnection.Listing.Seen(all));

                try (DistributedConfigStore store = connection.open(DEMO2)) {
                    applied(store.deleteCluster(by()));
                }
                assertThat(connection.clusters(by()))
                        .isEqualTo(new DcsConnection.Listing.Seen(all.subList(0, 3)));
            }
        }

        @Test
        void a_client_goes_on_watching_when_another_of_its_connection_is_closed() throws Exception {
            Set<WakeUps.Hint> heard = ConcurrentHashMap.newKeySet();
            AtomicLong value = new AtomicLong();
            try (DcsConnection connection = connect();
                    DistributedConfigStore staying = connection.open(DEMO);
                    Subscription _ = staying.watch(heard::add)) {
                try (DistributedConfigStore leaving = connection.open(DEMO2);
                        Subscription _ = leaving.watch(_ -> {})) {
                    write(leaving, config(1L));
                }
                Eventually.await(
                        "a hint about the configuration",
                        () -> {
                            write(staying, config(value.incrementAndGet()));
                            return heard.contains(WakeUps.Hint.CONFIG);
                        });
                assertThat(view(staying).config()).isNotNull();
            }
        }
    }
}
