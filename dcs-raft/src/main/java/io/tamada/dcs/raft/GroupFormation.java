package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/// Decides whether a node without data joins an existing group or forms a new one.
///
/// A partner that rejects the connection or does not respond may hold the cluster's state. Forming
/// a new group beside it would initialize a second, empty database.
final class GroupFormation {
    private static final System.Logger LOG = System.getLogger(GroupFormation.class.getName());
    private static final int STATUS_TIMEOUT_MILLIS = 1_000;
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// The interval between reports of missing partners, and the delay before the first. Nodes that
    /// are started together find each other within this time.
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    /// How long missing partners are only a note and not an alarm. It allows an operator to start
    /// the hosts of a new cluster one by one.
    private static final Duration FIRST_START_GRACE = Duration.ofMinutes(10);

    /// Which nodes must confirm that they have no log before a new group is formed.
    enum Quorum {
        ALL,
        /// A majority is enough, provided that the other nodes are down. This is for a member that
        /// has the cluster's PostgreSQL data.
        MAJORITY
    }

    private final RaftNode node;
    private final Network network;
    private final Quorum quorum;
    private final TimeSource time;
    private volatile List<Finding> problems = List.of();

    GroupFormation(RaftNode node, Network network, Quorum quorum, TimeSource time) {
        this.node = node;
        this.network = network;
        this.quorum = quorum;
        this.time = time;
    }

    List<Finding> problems() {
        return problems;
    }

    /// Queries the partners until the decision is clear.
    ///
    /// @return a partner that has a log; empty if a new group is to be formed
    Optional<Address> awaitDecision() throws InterruptedException {
        Deadline report = Deadline.after(time, REPORT_INTERVAL);
        Deadline firstStart = Deadline.after(time, FIRST_START_GRACE);
        try {
            while (true) {
                List<Address> partners = node.settings().partners();
                List<Address> unknown = new ArrayList<>();
                boolean majoritySuffices = quorum == Quorum.MAJORITY;
                for (Address partner : partners) {
                    if (!(node.client()
                                    .sendToNode(
                                            partner,
                                            new RaftRequest.Census(),
                                            STATUS_TIMEOUT_MILLIS)
                            instanceof RaftReply.Census census)) {
                        unknown.add(partner);
                    } else if (census.hasLog()) {
                        return Optional.of(partner);
                    } else {
                        majoritySuffices |= census.founds();
                    }
                }
                if (unknown.isEmpty()
                        || (majoritySuffices
                                && 2 * unknown.size() <= partners.size()
                                && unknown.stream().noneMatch(network::isRunning))) {
                    return Optional.empty();
                }
                if (report.hasPassed()) {
                    // A partner that is up but rejects this node needs an operator at once, because
                    // waiting will not help.
                    report(
                            unknown,
                            firstStart.hasPassed()
                                    || unknown.stream().anyMatch(network::isRunning));
                    report = Deadline.after(time, REPORT_INTERVAL);
                }
                Thread.sleep(PAUSE);
            }
        } finally {
            problems = List.of();
        }
    }

    private void report(List<Address> unknown, boolean needsOperator) {
        Finding problem =
                AlarmCode.DCS_AWAITS_PARTNERS.finding(
                        unknown.stream()
                                .map(partner ->
                                        "%s (%s)"
                                                .formatted(
                                                        partner,
                                                        Objects.requireNonNullElse(
                                                                network.tryConnection(partner),
                                                                "no response")))
                                .collect(
                                        Collectors.joining(
                                                ", ",
                                                "this node has no Raft data, and waits for partners that may have the data of an existing cluster: ",
                                                "")),
                        "start them, or correct raft.password, TLS or the firewall; only if one is gone for good, remove it from raft.partner_addrs");
        if (!needsOperator) {
            problem = problem.as(Severity.NOTE);
        }
        if (!problems.contains(problem)) {
            LOG.log(
                    needsOperator ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
                    "raft: " + problem.text());
        }
        problems = List.of(problem);
    }
}
