package io.tamada.dcs.etcd;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/// The etcd client endpoints in a domain's DNS SRV records (RFC 2782).
///
/// @param domain the domain to query
/// @param suffix the suffix of the service name if the domain has several clusters; null for none
/// @param nameServer as `dns://host:port`; null for the system's name servers
record ServiceRecords(String domain, @Nullable String suffix, @Nullable String nameServer) {

    /// The services with `ssl` use TLS.
    private static final List<String> SERVICES =
            List.of("_etcd-client-ssl", "_etcd-client", "_etcd-ssl", "_etcd");

    private static final String TIMEOUT_MILLIS = "1000";
    private static final String TRIES = "2";

    /// The lookup result.
    ///
    /// @param servers never empty
    record Found(List<Endpoint> servers, boolean encrypted) {}

    private record Target(int priority, Endpoint server) {}

    /// Queries the services in order until one has records. Takes at most a few seconds.
    ///
    /// @return null if there are no records or no name server responds
    @SuppressWarnings("JdkObsolete") // required by JNDI
    @Nullable Found find() {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MILLIS);
        environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
        environment.put(Context.PROVIDER_URL, nameServer == null ? "dns:" : nameServer);
        for (String service : SERVICES) {
            List<Endpoint> servers = targets(environment, service);
            if (!servers.isEmpty()) {
                return new Found(servers, service.endsWith("-ssl"));
            }
        }
        return null;
    }

    // This queries only text from a name server, and deserializes no objects.
    @SuppressWarnings("BanJNDI")
    private List<Endpoint> targets(Hashtable<String, String> environment, String service) {
        String name = service + (suffix == null ? "" : "-" + suffix) + "._tcp." + domain;
        List<Target> found = new ArrayList<>();
        try {
            DirContext context = new InitialDirContext(environment);
            try {
                Attribute records = context.getAttributes(name, new String[] {"SRV"}).get("SRV");
                NamingEnumeration<?> all = records == null ? null : records.getAll();
                while (all != null && all.hasMore()) {
                    add(found, String.valueOf(all.next()));
                }
            } finally {
                context.close();
            }
        } catch (NamingException e) {
            // No such service, or no name server responded: try the next service.
        }
        return found.stream()
                .sorted(Comparator.comparingInt(Target::priority))
                .map(Target::server)
                .distinct()
                .toList();
    }

    /// Parses `priority weight port target.` and ignores anything else.
    private static void add(List<Target> found, String text) {
        String[] parts = text.split(" ", -1);
        try {
            String host =
                    parts[3].endsWith(".")
                            ? parts[3].substring(0, parts[3].length() - 1)
                            : parts[3];
            found.add(
                    new Target(
                            Integer.parseInt(parts[0]),
                            Endpoint.parse(host + ":" + parts[2], Endpoint.DEFAULT_PORT)));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            // Not a valid RFC 2782 record.
        }
    }
}
