package io.tamada.agent;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.configuration.YamlWriter;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Errors;
import io.tamada.ha.storage.DurableFiles;
import io.tamada.node.generate.MemberFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Implements `--generate-members`.
record MembersTask(PrintStream out, PrintStream err, DcsProviders providers) {

    /// @param hosts each as `[NAME=]ADDRESS`
    /// @param scope null for that of the sample
    /// @param join the configuration of an existing member; null for a new cluster
    record Request(
            Path directory, List<String> hosts, @Nullable String scope, @Nullable Path join) {}

    int run(Request request) {
        try {
            List<MemberFiles.Host> hosts = new ArrayList<>();
            for (String host : request.hosts()) {
                hosts.add(
                        MemberFiles.Host.parse(
                                host, request.join() == null ? "node" + (hosts.size() + 1) : null));
            }
            if (request.join() == null) {
                found(request, hosts);
            } else {
                join(request, read(request.join()), hosts);
            }
            return AgentMain.OK;
        } catch (IllegalArgumentException e) {
            err.println("tamada: " + Errors.text(e));
        } catch (FileAlreadyExistsException e) {
            err.println(
                    "tamada: "
                            + e.getFile()
                            + " exists, so nothing was written; choose another directory");
        } catch (IOException e) {
            err.println("tamada: cannot write to " + request.directory() + ": " + e);
        }
        return AgentMain.REFUSED;
    }

    private void found(Request request, List<MemberFiles.Host> hosts) throws IOException {
        // Strict synchronous mode would block the commits of a smaller cluster.
        boolean small = hosts.size() < 3;
        ConfigDocument sample =
                read(
                        Path.of(
                                System.getProperty("tamada.home", "/opt/tamada"),
                                "examples",
                                small ? "two-members.yml" : "three-members.yml"));
        if (request.scope() != null) {
            sample = sample.patched(ConfigDocument.of(Map.of("scope", request.scope())));
        }
        write(request.directory(), MemberFiles.founding(sample, dcs(sample), hosts));
        if (small) {
            err.println(
                    "warning: replication is asynchronous, and there is no failover until the DCS has three voters; see docs/planning.md");
        }
    }

    private void join(Request request, ConfigDocument member, List<MemberFiles.Host> hosts)
            throws IOException {
        write(request.directory(), MemberFiles.joining(member, dcs(member), hosts));
        MemberFiles.missingRules(member, hosts)
                .forEach(rule ->
                        err.println(
                                "warning: add this to postgresql.pg_hba on the existing members, and reload them: "
                                        + rule));
    }

    private ConfigDocument read(Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("cannot read " + file);
        }
        GivenSettings given = new ConfigurationReader(file, Map.of(), providers).given();
        if (!given.findings().isEmpty()) {
            throw new IllegalArgumentException(given.findings().getFirst().toString());
        }
        if (given.document().at("postgresql", "data_dir") == null) {
            throw new IllegalArgumentException(
                    file + " is not the configuration of a member: it has no postgresql.data_dir");
        }
        return given.document();
    }

    private String dcs(ConfigDocument file) {
        return providers.sections().stream()
                .filter(section -> file.at(section) != null)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the configuration has none of the DCS sections "
                                        + providers.sections()));
    }

    /// Writes all files or none, because those of two runs have different passwords.
    private void write(Path directory, Map<String, ConfigDocument> files) throws IOException {
        DurableFiles.createDirectories(directory);
        List<Path> written = new ArrayList<>();
        try {
            for (Map.Entry<String, ConfigDocument> member : files.entrySet()) {
                written.add(
                        Files.createFile(
                                directory.resolve(member.getKey() + ".yml"),
                                PosixFilePermissions.asFileAttribute(DurableFiles.OWNER_ONLY)));
                Files.writeString(written.getLast(), YamlWriter.block(member.getValue().root()));
            }
        } catch (IOException e) {
            for (Path file : written) {
                Files.delete(file);
            }
            throw e;
        }
        written.forEach(out::println);
    }
}
