package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.raft.machine.CommandOutcome;
import io.tamada.dcs.raft.machine.KvEntry;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Lists and removes the voters of the group, through its leader.
record RaftServers(RaftRequestSender client, KeyPaths paths) implements StoreServers {

    /// The prefix of the keys that record which member runs each voter. The voter's address follows
    /// the prefix, and the value is the path of the member key. Such a key outlives the member key,
    /// so that a lost member can be removed together with its voter. It is outside every cluster's
    /// prefix, because those start with a slash.
    static final String OWNER_KEY_PREFIX = "raft-owner/";

    @Override
    public Listing list(Deadline by) throws InterruptedException {
        return list(client, by);
    }

    static Listing list(RaftRequestSender client, Deadline by) throws InterruptedException {
        return switch (client.send(new RaftRequest.Members(), by)) {
            case RaftReply.Members(List<Server> servers) -> new Listing.Seen(servers);
            case RaftReply.Failed(String problem) -> new Listing.Unknown(problem);
            default -> new Listing.Unknown("unexpected response type");
        };
    }

    /// @throws IllegalArgumentException if the address is invalid
    @Override
    public WriteResult remove(String address, Deadline by) throws InterruptedException {
        return switch (client.send(new RaftRequest.Remove(Address.parse(address)), by)) {
            case RaftReply.Decided(CommandOutcome.Applied(long index)) ->
                    new WriteResult.Applied(Revision.of(index));
            case RaftReply.Decided(CommandOutcome.Refused(String reason)) ->
                    new WriteResult.Refused(reason);
            case RaftReply.Failed(String problem) -> new WriteResult.Unknown(problem);
            default -> new WriteResult.Unknown("unexpected response type");
        };
    }

    @Override
    public List<String> absent(Set<MemberName> present, Deadline by) throws InterruptedException {
        return client.sendToPartners(new RaftRequest.Host(), by).entrySet().stream()
                .filter(partner ->
                        partner.getValue().map(reply -> runsAnother(reply, present)).orElse(true))
                .map(partner -> partner.getKey().toString())
                .toList();
    }

    @Override
    public Optional<Map<String, String>> owners(Deadline by) throws InterruptedException {
        if (!(client.send(new RaftRequest.Range(OWNER_KEY_PREFIX), by)
                instanceof RaftReply.Entries(List<KvEntry> entries))) {
            return Optional.empty();
        }
        Map<String, String> owners = new TreeMap<>();
        for (KvEntry entry : entries) {
            String key = paths.relative(entry.value());
            owners.put(
                    entry.key().substring(OWNER_KEY_PREFIX.length()),
                    key != null && KeyPaths.parse(key) instanceof DcsKey.Member(MemberName name)
                            ? name.value()
                            : "");
        }
        return Optional.of(owners);
    }

    private boolean runsAnother(RaftReply reply, Set<MemberName> present) {
        if (!(reply instanceof RaftReply.Host(String path))) {
            return true;
        }
        String key = paths.relative(path);
        return key != null
                && KeyPaths.parse(key) instanceof DcsKey.Member(MemberName name)
                && !present.contains(name);
    }
}
