package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroupFactory;
import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import io.tamada.dcs.raft.log.SegmentLog;
import io.tamada.dcs.raft.wire.RaftNodeOptions;

/// Builds the consensus library's options: every write is durable before it is acknowledged, and
/// resource use is minimal.
final class NodeOptionsFactory {

    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int QUEUE = 1024;

    /// The size at which the leader stops adding entries to a message. A message can exceed it by
    /// one entry.
    private static final int MESSAGE_BYTES = 128 << 10;

    /// The maximum number of unanswered messages to one voter. The leader keeps two copies of each
    /// on its heap, so this and the message size limit the memory used for a voter that is far
    /// behind.
    private static final int MESSAGES_IN_FLIGHT = 3;

    /// How often the library checks for reads that it failed to complete. It takes this interval
    /// from the option that later holds the election timeout jitter; see [RaftNode#startConsensus].
    private static final int PENDING_READ_SCAN_MILLIS = 10_000;

    private NodeOptionsFactory() {}

    static NodeOptions node(
            RaftSettings settings,
            RaftDirectory directory,
            Configuration members,
            StateMachine machine,
            LogStorage log,
            RaftNodeOptions options,
            FixedThreadsExecutorGroup appenders) {
        RaftSettings.Timing timing = settings.timing();
        options.setInitialConf(members);
        options.setFsm(machine);
        options.setLogUri(directory.log().toString());
        options.setRaftMetaUri(directory.meta().toString());
        options.setSnapshotUri(directory.snapshot().toString());
        options.setServiceFactory(new Factory(log, directory.acknowledged()));
        options.setElectionTimeoutMs((int) timing.election().toMillis());
        options.setRpcConnectTimeoutMs((int) Math.max(50, timing.heartbeat().toMillis()));
        options.setRpcDefaultTimeout((int) timing.connection().toMillis());
        options.setRpcInstallSnapshotTimeout(60_000);
        options.setSnapshotIntervalSecs(0);
        options.setCatchupMargin(256);
        options.setDisableCli(true);
        options.setTimerPoolSize(1);
        options.setRpcProcessorThreadPoolSize(3);
        options.setAppendEntriesExecutors(appenders);
        options.setRaftOptions(raft(timing));
        return options;
    }

    private static RaftOptions raft(RaftSettings.Timing timing) {
        RaftOptions options = new RaftOptions();
        options.setSync(true);
        options.setSyncMeta(true);
        options.setOpenStatistics(false);
        options.setDisruptorBufferSize(QUEUE);
        options.setMaxBodySize(MESSAGE_BYTES);
        // The library sends one message more than this option says.
        options.setMaxReplicatorInflightMsgs(MESSAGES_IN_FLIGHT - 1);
        options.setMaxElectionDelayMs(PENDING_READ_SCAN_MILLIS);
        options.setElectionHeartbeatFactor(timing.heartbeatsPerElection());
        return options;
    }

    /// The single thread that processes append responses in order.
    static FixedThreadsExecutorGroup appenders() {
        return DefaultFixedThreadsExecutorGroupFactory.INSTANCE.newExecutorGroup(
                1, "raft-append", QUEUE * 4, true);
    }

    static SegmentLog log(RaftDirectory directory, SegmentLog.AppendListener appending) {
        return new SegmentLog(directory.log(), SEGMENT_BYTES, appending, directory.acknowledged());
    }

    private static final class Factory extends DefaultJRaftServiceFactory {
        private final LogStorage log;

        private final AcknowledgedState acknowledged;

        Factory(LogStorage log, AcknowledgedState acknowledged) {
            this.log = log;
            this.acknowledged = acknowledged;
        }

        @Override
        public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
            return new RecordedVotes(uri, raftOptions, acknowledged);
        }

        @Override
        public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
            return log;
        }
    }
}
