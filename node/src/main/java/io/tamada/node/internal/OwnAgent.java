package io.tamada.node.internal;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.doctor.DiagnosticContext;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import java.time.Duration;

/// Detects whether the agent of this member is already running.
final class OwnAgent {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private OwnAgent() {}

    /// Whether an agent runs for this member. The first test is whether a process has the lease
    /// file open. The REST API comes second, because `tamada doctor` is often run when a wrong
    /// address, certificate or password makes it unusable.
    static boolean isRunning(LocalConfiguration local, TimeSource time)
            throws InterruptedException {
        return OsProcess.isOpenForWriting(RuntimeFiles.lease(local.dataDir()))
                || responds(local, time);
    }

    /// Whether the configured REST API responds and identifies itself as this member.
    private static boolean responds(LocalConfiguration local, TimeSource time)
            throws InterruptedException {
        String url = RestSettings.of(local.document().section("restapi")).apiUrl();
        Peer self = new Peer(local.name(), url);
        return DiagnosticContext.of(local, time).get(self, "/patroni", TIMEOUT)
                        instanceof MemberRelay.Reply.Answered answer
                && MemberIdentity.ofStatus(answer.text()).is(local.scope(), local.name());
    }
}
