package io.tamada.harness;

import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The Raft DCS inside the agents. Two voting members get a third voter without PostgreSQL, because
/// neither would be a majority alone.
final class EmbeddedDcs implements Dcs {

    static final String VOTER = "voter";

    private final Path folder;
    private final Software software;
    private final int votingMembers;
    private final List<String> votes = new ArrayList<>();
    private final String password = Account.randomPassword();
    private final Daemon voter;

    /// @param hosts of the voting members, which come first; all later members are observers
    EmbeddedDcs(Path folder, Software software, List<Host> hosts) {
        this.folder = folder;
        this.software = software;
        this.votingMembers = hosts.size();
        this.voter = new Daemon(folder, VOTER);
        hosts.forEach(host -> votes.add(host.at(FreePorts.next())));
        if (votingMembers == 2) {
            votes.add(Host.LOOPBACK.at(FreePorts.next()));
        }
    }

    @Override
    public String section(int member, Path own) {
        return member < votingMembers
                ? voting(votes.get(member), own)
                : "raft: {%s}".formatted(partners(votes));
    }

    private String voting(String self, Path own) {
        return "raft: {self_addr: '%s', data_dir: '%s', %s}"
                .formatted(
                        self,
                        own.resolve("store"),
                        partners(votes.stream().filter(vote -> !vote.equals(self)).toList()));
    }

    private String partners(List<String> addresses) {
        List<String> quoted = addresses.stream().map(address -> "'" + address + "'").toList();
        return "partner_addrs: %s, password: %s".formatted(quoted, password);
    }

    @Override
    public void start() throws IOException {
        if (votes.size() > votingMembers) {
            Path file = folder.resolve(VOTER + ".yml");
            String section = voting(votes.getLast(), folder.resolve(VOTER));
            PrivateFiles.write(
                    file, "scope: %s%nname: %s%n%s".formatted(Cluster.SCOPE, VOTER, section));
            Path program = software.agent().resolveSibling("tamada-raft-voter");
            voter.start(List.of(program.toString(), file.toString()), Map.of());
        }
    }

    @Override
    public void stop() {
        voter.kill();
    }
}
