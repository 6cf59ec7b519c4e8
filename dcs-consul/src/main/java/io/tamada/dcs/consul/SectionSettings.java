package io.tamada.dcs.consul;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import java.util.List;

/// The settings of the section, for validation and documentation.
final class SectionSettings {

    static final StoreSetting SCHEME =
            StoreSetting.choice(
                            "scheme",
                            List.of("http", "https"),
                            "Protocol for connections to the Consul agent.")
                    .or("http");

    static final StoreSetting VERIFY =
            StoreSetting.of(
                            "verify",
                            Kind.FLAG,
                            "Whether to verify the certificate of the Consul agent.")
                    .or("true");

    static final StoreSetting REGISTER_SERVICE =
            StoreSetting.of(
                            "register_service",
                            Kind.FLAG,
                            "Whether to register each member as a Consul service named after the scope, with its role as a tag.")
                    .or("false")
                    .asReloadable();

    static final StoreSetting SERVICE_CHECK_INTERVAL =
            StoreSetting.of(
                            "service_check_interval",
                            Kind.TEXT,
                            "Interval at which Consul checks the member's health through the REST API, such as 5s or 1m.")
                    .or("5s")
                    .asReloadable();

    static final List<StoreSetting> DESCRIBED =
            List.of(
                    StoreSetting.of(
                                    "host",
                                    Kind.TEXT,
                                    "Address of the Consul agent, as host or host:port.")
                            .or(ConsulSettings.HOST + ":" + ConsulSettings.PORT)
                            .asReloadable(),
                    StoreSetting.of(
                                    "port",
                                    Kind.PORT,
                                    "Port of the Consul agent, if host does not include one.")
                            .or(Integer.toString(ConsulSettings.PORT))
                            .asReloadable(),
                    SCHEME,
                    StoreSetting.of(
                                    "url",
                                    Kind.TEXT,
                                    "URL of the Consul agent. Overrides host, port and scheme.")
                            .asReloadable(),
                    StoreSetting.of(
                                    "token",
                                    Kind.TEXT,
                                    "ACL token with write access to the cluster's keys and sessions and, with register_service, to the service.")
                            .asSecret()
                            .asReloadable(),
                    VERIFY,
                    StoreSetting.of(
                            "cacert",
                            Kind.TEXT,
                            "CA certificate file for verifying the Consul agent. Defaults to the Java runtime's trust store."),
                    StoreSetting.of("cert", Kind.TEXT, "Client certificate file in PEM format."),
                    StoreSetting.of(
                            "key",
                            Kind.TEXT,
                            "Unencrypted client private key file in PEM format. Defaults to cert."),
                    StoreSetting.of(
                            "dc",
                            Kind.TEXT,
                            "Consul data center. Defaults to the data center of the Consul agent."),
                    StoreSetting.choice(
                                    "consistency",
                                    List.of("default", "consistent", "stale"),
                                    "Consistency mode for reads. The value stale is treated as consistent, because the leader lease depends on what is read.")
                            .or("consistent")
                            .asReloadable(),
                    StoreSetting.of(
                            "checks",
                            Kind.LIST,
                            "Consul node health checks, such as serfHealth, that invalidate the session as soon as they fail. With checks, a partitioned leader learns that it lost the lease up to ttl later than the other members, which risks split-brain. None by default."),
                    REGISTER_SERVICE,
                    StoreSetting.of(
                                    "service_tags",
                                    Kind.LIST,
                                    "Additional tags for the registered service.")
                            .asReloadable(),
                    SERVICE_CHECK_INTERVAL,
                    StoreSetting.of(
                                    "service_check_tls_server_name",
                                    Kind.TEXT,
                                    "Server name that the REST API certificate must match in these health checks.")
                            .asReloadable());

    private SectionSettings() {}
}
