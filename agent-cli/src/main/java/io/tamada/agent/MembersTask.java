package io.tamada.agent;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.GivenSettings;
import io.tamada.configuration.YamlWriter;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.SystemTime;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.node.generate.Host;
import io.tamada.node.generate.MemberCertificates;
import io.tamada.node.generate.MemberFiles;
import io.tamada.node.generate.TlsSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Implements `--generate-members` and `--renew-certificates`.
record MembersTask(PrintStream out, PrintStream err, DcsProviders providers) {

    /// The arguments of `--generate-members`.
    ///
    /// @param hosts each as `[NAME=]ADDRESS`
    /// @param scope null for the scope of the sample
    /// @param join the configuration of an existing member; null for a new cluster
    /// @param tls whether to write certificates too; null to do so unless the hosts join a cluster
    ///   without TLS
    record Request(
            Path directory,
            List<String> hosts,
            @Nullable String scope,
            @Nullable Path join,
            @Nullable Boolean tls) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    int run(Request request) {
        return run(
                request.directory(),
                () -> {
                    List<Host> hosts = new ArrayList<>();
                    for (String host : request.hosts()) {
                        hosts.add(
                                Host.parse(
                                        host,
                                        request.join() == null
                                                ? "node" + (hosts.size() + 1)
                                                : null));
                    }
                    if (request.join() == null) {
                        generateNewCluster(request, hosts);
                    } else {
                        join(request, request.join(), hosts);
                    }
                });
    }

    /// Writes a new certificate and key for each member's certificate in a directory.
    int renew(Path directory) {
        Path renewed = directory.resolve("renewed");
        return run(
                renewed,
                () -> {
                    MemberCertificates certificates = new MemberCertificates(new SystemTime());
                    write(renewed, certificates.renewed(directory));
                    certificates.expiryWarning(directory).ifPresent(this::warn);
                });
    }

    private int run(Path directory, Work work) {
        try {
            work.run();
            return AgentMain.OK;
        } catch (IllegalArgumentException e) {
            err.println("tamada: " + Errors.text(e));
        } catch (FileAlreadyExistsException e) {
            err.println(
                    "tamada: "
                            + e.getFile()
                            + " exists, so nothing was written; move it away, or choose another directory");
        } catch (IOException e) {
            err.println("tamada: cannot write to " + directory + ": " + e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return AgentMain.REFUSED;
    }

    private void generateNewCluster(Request request, List<Host> hosts)
            throws IOException, InterruptedException {
        // Strict synchronous mode would block the commits of a smaller cluster.
        boolean small = hosts.size() < 3;
        String name = small ? "two-members.yml" : "three-members.yml";
        Path file = Path.of(System.getProperty("tamada.home", "/opt/tamada"), "examples", name);
        ConfigDocument sample = read(file);
        String dcs = dcs(sample);
        if (request.scope() != null) {
            sample = sample.patched(ConfigDocument.of(Map.of("scope", request.scope())));
        }
        boolean tls = Objects.requireNonNullElse(request.tls(), true);
        if (tls) {
            sample = TlsSettings.addedTo(sample, dcs);
        }
        String preface =
                """
                # Written by tamada --generate-members from the sample %s. The other comments are
                # the sample's, and describe its layout, which may differ from that of this cluster.
                #
                """
                        .formatted(name);
        Map<String, String> files =
                texts(
                        MemberFiles.forNewCluster(sample, dcs, hosts),
                        preface + InputReader.text(file));
        if (tls) {
            files.putAll(new MemberCertificates(new SystemTime()).forNewCluster(hosts));
        }
        write(request.directory(), files);
        if (small) {
            warn(
                    "until the DCS has three voters there is no failover, and the loss of any host, even a standby's, stops all writes; see docs/planning.md");
        }
        warnOfNetworks(hosts, hosts);
    }

    private void join(Request request, Path file, List<Host> hosts)
            throws IOException, InterruptedException {
        ConfigDocument member = read(file);
        String dcs = dcs(member);
        Map<String, ConfigDocument> joining = MemberFiles.forNewMembers(member, dcs, hosts);
        for (String name : namesIn(request.directory(), member)) {
            // A host with the same name is reported later, because its file already exists.
            hosts.stream()
                    .filter(host -> !host.name().equals(name))
                    .forEach(host -> host.requireOtherSlotThan(name));
        }
        Map<String, String> files =
                texts(joining, Files.isRegularFile(file) ? InputReader.text(file) : "");
        List<String> expected = TlsSettings.certificates(member, dcs);
        boolean tls = Objects.requireNonNullElse(request.tls(), !expected.isEmpty());
        if (tls) {
            if (expected.isEmpty()) {
                throw new IllegalArgumentException(
                        file
                                + " has no TLS, and a new member must match the others; omit --tls, or turn on TLS first as docs/security.md describes");
            }
            files.putAll(
                    new MemberCertificates(new SystemTime())
                            .forNewMembers(
                                    request.directory(), trustedCaFiles(file, member, dcs), hosts));
        }
        write(request.directory(), files);
        if (!tls && !expected.isEmpty()) {
            warn(
                    "no certificate was written, but each new host needs its own in %s, from the cluster's CA"
                            .formatted(String.join(" and ", expected)));
        } else if (tls && !expected.equals(List.of(TlsSettings.CERTIFICATE))) {
            warn(
                    "the new files expect the certificate in %s, as on the existing member; install the certificate and its key at the paths in those files"
                            .formatted(String.join(" and ", expected)));
        }
        joining.forEach((name, written) ->
                MemberFiles.wildcardListenSettings(member, written)
                        .forEach(setting ->
                                warn(
                                        "%s.yml: %s is set to listen on all addresses, because a host may resolve its own name to 127.0.1.1; to listen on only one, give the host's IP address"
                                                .formatted(name, setting))));
        warnOfNetworks(hosts, MemberFiles.withMember(member, hosts));
        String advice =
                MemberFiles.hasOwnRules(member)
                        ? "add this to postgresql.pg_hba on the existing members, and reload them: "
                        : "add this rule to postgresql.pg_hba with 'tamadactl edit-config', unless another rule already admits the new host: ";
        MemberFiles.missingRules(member, hosts).forEach(rule -> warn(advice + rule));
    }

    /// Returns the member's CA files that are in the directory of its configuration. Any other path
    /// may be meant for another host, and could belong to another cluster on this one.
    private static List<Path> trustedCaFiles(Path file, ConfigDocument member, String dcs) {
        Path installed = file.toAbsolutePath().normalize();
        return TlsSettings.authorities(member, dcs).stream()
                .map(Path::of)
                .filter(ca -> ca.resolveSibling(installed.getFileName()).equals(installed))
                .filter(Files::isReadable)
                .toList();
    }

    /// Returns the names of the cluster's members whose files are in a directory.
    private List<String> namesIn(Path directory, ConfigDocument member) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".yml"))
                    .map(file ->
                            new ConfigurationReader(file, Map.of(), providers)
                                    .givenWithoutSecretFiles()
                                    .document())
                    .filter(other -> Objects.equals(other.at("scope"), member.at("scope")))
                    .map(other -> Objects.toString(other.at("name"), ""))
                    .filter(name -> !name.isBlank())
                    .toList();
        }
    }

    private void warnOfNetworks(List<Host> hosts, List<Host> cluster) {
        hosts.stream()
                .filter(host -> host.hasUnknownNetwork(cluster))
                .forEach(host ->
                        warn(
                                "'%s' has only a loopback address here, so postgresql.pg_hba may lack its network; if other hosts connect, add it, or give the IP address"
                                        .formatted(host.address())));
    }

    private void warn(String text) {
        err.println("warning: " + text);
    }

    /// Returns the contents of the members' files by their names.
    ///
    /// @param original the text whose comments they keep
    private static Map<String, String> texts(Map<String, ConfigDocument> members, String original) {
        Map<String, String> files = new LinkedHashMap<>();
        members.forEach((name, member) ->
                files.put(name + ".yml", YamlWriter.commented(member.root(), original)));
        return files;
    }

    private ConfigDocument read(Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("cannot read " + file);
        }
        GivenSettings given =
                new ConfigurationReader(file, Map.of(), providers).givenWithoutSecretFiles();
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

    /// Writes all files or none, because files from two runs would have different passwords and
    /// CAs.
    private void write(Path directory, Map<String, String> files) throws IOException {
        DurableFiles.createDirectories(directory);
        List<Path> written = new ArrayList<>();
        try {
            for (Map.Entry<String, String> file : files.entrySet()) {
                written.add(
                        Files.createFile(
                                directory.resolve(file.getKey()),
                                PosixFilePermissions.asFileAttribute(DurableFiles.OWNER_ONLY)));
                Files.writeString(written.getLast(), file.getValue());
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
