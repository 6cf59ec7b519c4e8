package io.tamada.dcs.zookeeper;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import java.util.List;

/// The settings of the `zookeeper` section, for validation and documentation.
final class SectionSettings {

    static final StoreSetting USE_SSL =
            StoreSetting.of("use_ssl", Kind.FLAG, "Whether to connect with TLS.").or("false");

    static final StoreSetting VERIFY =
            StoreSetting.of(
                            "verify",
                            Kind.FLAG,
                            "Whether to verify that a server's certificate matches its host name.")
                    .or("true");

    static final List<StoreSetting> DESCRIBED =
            List.of(
                    StoreSetting.of(
                                    "hosts",
                                    Kind.LIST,
                                    "List of ZooKeeper servers, each as host or host:port. The default port is 2181.")
                            .asRequired()
                            .asReloadable(),
                    USE_SSL,
                    StoreSetting.of(
                            "cacert",
                            Kind.TEXT,
                            "CA certificate file for verifying the servers. Defaults to the Java runtime's trust store."),
                    StoreSetting.of("cert", Kind.TEXT, "Client certificate file in PEM format."),
                    StoreSetting.of(
                            "key",
                            Kind.TEXT,
                            "Client private key file in PEM format. Defaults to cert."),
                    StoreSetting.of(
                                    "key_password",
                                    Kind.TEXT,
                                    "Password of the client private key.")
                            .asSecret(),
                    VERIFY,
                    StoreSetting.of(
                            "set_acls",
                            Kind.MAPPING,
                            "ACL for the cluster's nodes. Maps each principal to a list of CREATE, READ, WRITE, DELETE, ADMIN or ALL."),
                    StoreSetting.of(
                                    "auth_data",
                                    Kind.MAPPING,
                                    "Authentication data. Maps each scheme to its credential. With the scheme digest and without set_acls, only clients with this login can write the cluster's nodes.")
                            .asSecret());

    private SectionSettings() {}
}
