package io.tamada.jdbc.internal;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The host names that a server's certificate may be checked against: those that the user has
/// configured, and those from an authenticated source. Not thread-safe.
final class TrustedHosts {

    private final Set<String> configured = new LinkedHashSet<>();
    private final Set<String> published = new HashSet<>();
    private final boolean seedsUseTls;

    TrustedHosts(Set<Endpoint> seeds, List<Address> fallbackHosts) {
        seeds.forEach(seed -> configured.add(seed.address().host()));
        fallbackHosts.forEach(server -> configured.add(server.host()));
        seedsUseTls = !seeds.isEmpty() && seeds.stream().allMatch(Endpoint::https);
    }

    /// Trusts the hosts in a member list only if it was read over TLS and all seeds use TLS. An
    /// endpoint that was itself discovered without TLS cannot be trusted.
    void listed(Endpoint source, List<Member> members) {
        if (seedsUseTls && source.https()) {
            trust(members);
        }
    }

    void trust(List<Member> members) {
        for (Member member : members) {
            if (member.postgres() != null) {
                published.add(member.postgres().host());
            }
        }
    }

    /// Returns the names for a server, the likely ones first, because pgjdbc logs each mismatch.
    ///
    /// @param aliases the hosts at which its member has responded
    List<String> of(Address server, List<String> aliases) {
        Set<String> names = new LinkedHashSet<>();
        aliases.stream().filter(configured::contains).forEach(names::add);
        if (configured.contains(server.host()) || published.contains(server.host())) {
            names.add(server.host());
        }
        names.addAll(configured);
        return List.copyOf(names);
    }
}
