package io.tamada.dist.cluster.setup;

import io.tamada.dist.Programs;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Account;
import io.tamada.harness.Shell;
import io.tamada.harness.YamlText;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.PlainServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The members' files from a sample or a generator, filled in as a user would. No setting is added.
final class ShippedFiles {

    /// Replaces every placeholder. It has the form of a token of Consul.
    static final String SECRET = "5ec2e700-0000-0000-0000-000000000000";

    private static final Map<String, Account> LOGINS =
            Map.of(
                    "restapi.authentication", Account.OPERATOR,
                    "postgresql.authentication.superuser", Account.SUPERUSER,
                    "postgresql.authentication.replication", Account.REPLICATION,
                    "postgresql.authentication.rewind", Account.REWIND);

    private ShippedFiles() {}

    /// @param source the name of a sample, or the option of a generator
    static List<ConfigDocument> of(String source, int size, Path folder) throws Exception {
        Shell shell = new Shell(folder, Map.of());
        return switch (source) {
            case "--generate-members" -> members(shell, size);
            case "--generate-sample-config" ->
                    Collections.nCopies(size, generated(shell.run(Programs.agent(), source)));
            case "--generate-config" -> Collections.nCopies(size, generated(ofServer(shell)));
            default -> Collections.nCopies(size, sample(source));
        };
    }

    static ConfigDocument sample(String name) throws IOException {
        return filled(Files.readString(Programs.agent().resolveSibling("../examples/" + name)));
    }

    private static List<ConfigDocument> members(Shell shell, int size) throws Exception {
        List<String> hosts = IntStream.rangeClosed(1, size).mapToObj(n -> "127.0.0." + n).toList();
        shell.run(Programs.agent(), "--generate-members", ".", hosts);
        List<ConfigDocument> files = new ArrayList<>();
        for (int n = 1; n <= size; n++) {
            files.add(
                    filled(
                            Files.readString(shell.directory().resolve("node" + n + ".yml"))
                                    .replace("/etc/tamada/node.", "/etc/tamada/node" + n + ".")
                                    .replace("/etc/tamada", shell.directory().toString())));
        }
        return files;
    }

    private static String ofServer(Shell shell) throws Exception {
        Path folder = Files.createDirectory(shell.directory().resolve("server"));
        try (PlainServer server = PlainServer.start(folder, FreePorts.next(), "")) {
            Files.writeString(
                    server.data.resolve("pg_hba.conf"),
                    "host all all all scram-sha-256\nhost replication all all scram-sha-256\n");
            String dsn = "host=%s port=%d user=postgres".formatted(folder, server.port);
            return shell.run(Programs.agent(), "--generate-config", "--dsn", dsn);
        }
    }

    private static ConfigDocument generated(String text) {
        return filled(text.replace("username: '#FIXME'", "username: tamada")).with("scope", "demo");
    }

    private static ConfigDocument filled(String text) {
        ConfigDocument file =
                YamlText.parse(
                        text.replace("digest: '#FIXME'", "digest: 'tamada:#FIXME'")
                                .replace("#FIXME", SECRET)
                                .replace("10.0.0.", "127.0.0."));
        for (Map.Entry<String, Account> login : LOGINS.entrySet()) {
            if (file.at(login.getKey().split("\\.")) != null) {
                file =
                        file.with(login.getKey() + ".username", login.getValue().user())
                                .with(login.getKey() + ".password", login.getValue().password());
            }
        }
        return file;
    }
}
