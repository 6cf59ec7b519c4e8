package io.tamada.dcs.raft;

import io.tamada.dcs.raft.wire.Address;
import io.tamada.io.host.CertificateScope.Purpose;
import io.tamada.io.host.HostNames;
import io.tamada.io.tls.PemFiles;
import io.tamada.io.tls.PemTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds configuration mistakes that would keep a standalone voter from connecting with its
/// partners. For a member, the agent runs such checks.
final class VoterCheck {

    private VoterCheck() {}

    /// @param settings the settings of a voter, which include `self_addr`
    static List<String> warnings(RaftSettings settings) {
        PemTls tls = settings.tls();
        Path certificate = tls == null ? null : tls.certificate();
        return Stream.concat(
                        loopback(settings),
                        certificate == null ? Stream.empty() : purposes(certificate))
                .toList();
    }

    private static Stream<String> loopback(RaftSettings settings) {
        Address self = Objects.requireNonNull(settings.self());
        Address bind = Objects.requireNonNull(settings.bind());
        List<String> partners = settings.partners().stream().map(Address::host).toList();
        return HostNames.hiddenLoopback(bind.host()).stream()
                .filter(_ -> !HostNames.isSingleHost(self.host(), partners))
                .map(bound ->
                        "this host resolves '%s' to the loopback address %s, so other hosts cannot reach this voter; set raft.bind_addr to 0.0.0.0:%s, or correct the name's address in /etc/hosts"
                                .formatted(bind.host(), bound.getHostAddress(), bind.port()));
    }

    private static Stream<String> purposes(Path file) {
        return PemFiles.scope(file).stream()
                .flatMap(scope -> Stream.of(Purpose.values()).filter(each -> !scope.allows(each)))
                .map(purpose ->
                        "raft.certfile: the certificate in %s lacks the extended key usage %s, so the other nodes reject it; reissue the certificate with serverAuth and clientAuth"
                                .formatted(file, purpose));
    }
}
