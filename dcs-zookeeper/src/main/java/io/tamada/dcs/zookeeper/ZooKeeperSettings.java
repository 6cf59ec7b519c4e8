package io.tamada.dcs.zookeeper;

import io.tamada.dcs.internal.StoreSection;
import io.tamada.ha.model.ConfigDocument;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/// A validated `zookeeper` section.
///
/// @param servers the configured servers
/// @param chroot the parent node of all paths; empty for the root
/// @param acls `set_acls`; empty if it is not set
/// @param tls null without TLS
record ZooKeeperSettings(
        List<InetSocketAddress> servers,
        String chroot,
        List<ACL> acls,
        List<Auth> auths,
        @Nullable TlsFiles tls) {

    static final int PORT = 2181;

    private static final Map<String, Integer> PERMISSIONS =
            Map.of(
                    "CREATE", ZooDefs.Perms.CREATE,
                    "READ", ZooDefs.Perms.READ,
                    "WRITE", ZooDefs.Perms.WRITE,
                    "DELETE", ZooDefs.Perms.DELETE,
                    "ADMIN", ZooDefs.Perms.ADMIN,
                    "ALL", ZooDefs.Perms.ALL);

    ZooKeeperSettings {
        servers = List.copyOf(servers);
        acls = List.copyOf(acls);
        auths = List.copyOf(auths);
    }

    Acls access() {
        return new Acls(acls, auths.stream().anyMatch(auth -> auth.scheme().equals("digest")));
    }

    /// A credential, for example scheme `digest` with `user:password`.
    record Auth(String scheme, String credential) {
        @Override
        public String toString() {
            return "Auth[scheme=" + scheme + "]";
        }
    }

    /// Reads a section.
    ///
    /// @param name the section name
    /// @throws IllegalArgumentException for an invalid setting, with its name, its value and the
    ///   allowed values
    static ZooKeeperSettings of(String name, ConfigDocument section) {
        Reader reader = new Reader(new StoreSection(name, section));
        return new ZooKeeperSettings(
                reader.servers(),
                reader.chroot(),
                reader.acls(),
                reader.auths(),
                TlsFiles.of(reader.section()));
    }

    /// Reads a section that does not list the servers.
    static ZooKeeperSettings withoutServers(String name, ConfigDocument section) {
        Reader reader = new Reader(new StoreSection(name, section));
        return new ZooKeeperSettings(
                List.of(), "", reader.acls(), reader.auths(), TlsFiles.of(reader.section()));
    }

    /// @param connector null without TLS
    static ZKClientConfig clientConfig(@Nullable TlsConnector connector) {
        ZKClientConfig config =
                connector == null ? new ZKClientConfig() : new TlsClientConfig(connector);
        boolean login = System.getProperty("java.security.auth.login.config") != null;
        // SASL needs a slow reverse DNS lookup, which is pointless without a login.
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, Boolean.toString(login));
        if (login && config.getProperty(X509Util.FIPS_MODE_PROPERTY) == null) {
            // The library's default, FIPS mode, forbids login by name and password.
            config.setProperty(X509Util.FIPS_MODE_PROPERTY, "false");
        }
        return config;
    }

    /// Formats the servers as a ZooKeeper connection string.
    static String connectString(List<InetSocketAddress> servers) {
        return String.join(
                ",",
                servers.stream()
                        .map(s -> bracketed(s.getHostString()) + ":" + s.getPort())
                        .toList());
    }

    private static String bracketed(String host) {
        return host.indexOf(':') >= 0 ? "[" + host + "]" : host;
    }

    private record Reader(StoreSection section) {

        List<InetSocketAddress> servers() {
            String all = String.join(",", section.list("hosts"));
            List<String> hosts =
                    Stream.of(all.substring(0, all.length() - chroot().length()).split(","))
                            .filter(host -> !host.isEmpty())
                            .toList();
            if (hosts.isEmpty()) {
                throw section.invalidSetting(
                        "hosts", "is missing; specify at least one server as host:port");
            }
            return hosts.stream().map(this::server).toList();
        }

        /// As in ZooKeeper's connection strings, one path follows the last server.
        String chroot() {
            String all = String.join(",", section.list("hosts"));
            int slash = all.indexOf('/');
            String chroot = slash < 0 ? "" : all.substring(slash);
            if (chroot.contains(",") || !(chroot.isEmpty() || isPath(chroot))) {
                throw section.invalidSetting(
                        "hosts", "'" + all + "' is not of the form host:port,host:port/chroot");
            }
            return chroot;
        }

        private static boolean isPath(String text) {
            try {
                PathUtils.validatePath(text.replaceFirst("(?<=.)/$", ""));
                return true;
            } catch (IllegalArgumentException _) {
                return false;
            }
        }

        private InetSocketAddress server(String text) {
            int colon = text.lastIndexOf(':');
            boolean port = colon >= 0 && text.indexOf(']') < colon && !isBareIpv6(text);
            String host = port ? text.substring(0, colon) : text;
            host = host.startsWith("[") ? host.replaceAll("[\\[\\]]", "") : host;
            try {
                int number = port ? Integer.parseInt(text.substring(colon + 1)) : PORT;
                if (host.isBlank() || number < 1) {
                    throw new NumberFormatException();
                }
                return InetSocketAddress.createUnresolved(host, number);
            } catch (IllegalArgumentException _) {
                throw section.invalidSetting("hosts", "'" + text + "' is not a valid host:port");
            }
        }

        private static boolean isBareIpv6(String text) {
            return !text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':');
        }

        List<Auth> auths() {
            List<Auth> auths = new ArrayList<>();
            mapping("auth_data", "of schemes to credentials, like digest: 'user:password'")
                    .forEach((scheme, credential) ->
                            auths.add(new Auth(scheme, String.valueOf(credential))));
            return auths;
        }

        List<ACL> acls() {
            List<ACL> acls = new ArrayList<>();
            mapping("set_acls", "of principals to lists of permissions")
                    .forEach((principal, permissions) -> acls.add(acl(principal, permissions)));
            return acls;
        }

        private ACL acl(String principal, @Nullable Object permissions) {
            int bits = 0;
            List<?> words =
                    permissions instanceof List<?> list
                            ? list
                            : List.of(String.valueOf(permissions).split(","));
            for (Object word : words) {
                String text = String.valueOf(word).strip();
                Integer bit = PERMISSIONS.get(text.toUpperCase(Locale.ROOT));
                if (bit == null) {
                    throw section.invalidSetting(
                            "set_acls." + principal,
                            "'"
                                    + text
                                    + "' is not a valid permission; use CREATE, READ, WRITE, DELETE, ADMIN or ALL");
                }
                bits |= bit;
            }
            int colon = principal.indexOf(':');
            return colon < 0
                    ? new ACL(bits, new Id("x509", principal))
                    : new ACL(
                            bits,
                            new Id(principal.substring(0, colon), principal.substring(colon + 1)));
        }

        private Map<String, @Nullable Object> mapping(String key, String meaning) {
            return switch (section.at(key)) {
                case null -> Map.of();
                case Map<?, ?> _ -> section.settings().section(key).root();
                default -> throw section.invalidSetting(key, "must be a mapping " + meaning);
            };
        }
    }
}
