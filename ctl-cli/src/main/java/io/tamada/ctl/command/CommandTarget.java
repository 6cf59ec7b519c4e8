package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.ctl.Ctl;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cluster and the members that the arguments `[CLUSTER] [MEMBER...]` refer to.
record CommandTarget(String cluster, List<String> members) {

    /// Interprets the arguments. The first one is taken as a member only if the configured cluster
    /// has a member of that name and no cluster has it, so that a `patronictl` command line keeps
    /// its meaning.
    static CommandTarget resolve(
            Ctl ctl, @Nullable String first, List<String> rest, @Nullable Integer group) {
        String scope = ctl.scope();
        if (first == null || scope == null || first.equals(scope) || !isMember(ctl, first, group)) {
            return new CommandTarget(ctl.clusterName(first), rest);
        }
        return new CommandTarget(scope, Stream.concat(Stream.of(first), rest.stream()).toList());
    }

    private static boolean isMember(Ctl ctl, String name, @Nullable Integer group) {
        try (ClusterClient named = ctl.connect(name, group, Ctl.NO_PREFIX);
                ClusterClient configured = ctl.connect(null, group, Ctl.NO_PREFIX)) {
            return named.snapshots().stream().noneMatch(ClusterSnapshot::exists)
                    && configured.snapshots().stream()
                            .flatMap(view -> view.members().stream())
                            .anyMatch(member -> member.name().value().equals(name));
        }
    }
}
