package io.tamada.testkit;

import io.tamada.dcs.Json;
import io.tamada.dcs.tls.PemTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// A real API server of Kubernetes on a real etcd, each a process of its own: objects and who may
/// do what to them, without anything that would run pods. It can be frozen, killed and started
/// again with its data.
public final class KubernetesServer implements AutoCloseable {

    /// Unused: the server comes from a package.
    ///
    /// @deprecated there is no build to wait for
    @Deprecated public static final Duration BUILD_MAX = Duration.ofMinutes(15);

    private static final String ADMIN = "token-of-the-administrator";
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private final Path folder;
    private final Path programs;
    private final int port = FreePorts.next();
    private final int etcdPort = FreePorts.next();
    private final int etcdPeerPort = FreePorts.next();
    private final Certificates authority;
    private final HttpClient http;
    private boolean acceptsCertificates;
    private @Nullable Process etcd;
    private @Nullable Process server;

    private KubernetesServer(Path folder, Path programs, Certificates authority)
            throws IOException {
        this.folder = folder;
        this.programs = programs;
        this.authority = authority;
        this.http =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(new PemTls("test", authority.ca(), null, null, true).context())
                        .connectTimeout(ANSWER_MAX)
                        .build();
    }

    /// A server that isn't started yet. Where the programs are missing the test is skipped, saying
    /// so.
    ///
    /// @param folder for its data and logs
    public static KubernetesServer in(Path folder) throws IOException, InterruptedException {
        String unpacked = System.getenv("TAMADA_SERVERS");
        Path programs = Path.of(unpacked == null ? "" : unpacked);
        for (String program : List.of("kubernetes/bin/kube-apiserver", "etcd/usr/bin/etcd")) {
            Assumptions.assumeTrue(
                    unpacked != null && Files.isExecutable(programs.resolve(program)),
                    program + " is not on this machine: dev/servers/install kubernetes etcd");
        }
        Certificates authority = Certificates.authority(folder.resolve("certificates"));
        authority.sign("server", "127.0.0.1");
        authority.sign("accounts", "127.0.0.1");
        Files.writeString(folder.resolve("tokens.csv"), ADMIN + ",admin,1,\"system:masters\"\n");
        return new KubernetesServer(folder, programs, authority);
    }

    public int port() {
        return port;
    }

    /// What it shows and whom it trusts, for who stands between it and its clients.
    public PemTls tls() {
        Path certificates = folder.resolve("certificates");
        return new PemTls(
                "test",
                authority.ca(),
                certificates.resolve("server.crt"),
                certificates.resolve("server.key"),
                true);
    }

    /// Signs the server's certificate.
    public Certificates authority() {
        return authority;
    }

    /// From its next start on, a client with a certificate of [#authority] is the user of its
    /// common name.
    public void acceptClientCertificates() {
        acceptsCertificates = true;
    }

    /// Starts what doesn't run, and waits until it answers.
    public KubernetesServer start() throws IOException {
        if (etcd == null || !etcd.isAlive()) {
            etcd = run("etcd", etcdCommand());
        }
        startServer();
        Eventually.await(
                "the API server answers",
                Duration.ofMinutes(3),
                () -> {
                    if (!Objects.requireNonNull(server).isAlive()) {
                        startServer();
                    }
                    return isReady();
                });
        return this;
    }

    private void startServer() throws IOException {
        server = run("kube-apiserver", serverCommand());
    }

    private boolean isReady() {
        try {
            return ask("GET", "/readyz", "") != null
                    && ask("GET", "/api/v1/namespaces/default", "") != null;
        } catch (AssertionError _) {
            return false;
        }
    }

    private List<String> etcdCommand() {
        String clients = "http://127.0.0.1:" + etcdPort;
        String peers = "http://127.0.0.1:" + etcdPeerPort;
        return List.of(
                programs.resolve("etcd/usr/bin/etcd").toString(),
                "--data-dir=" + folder.resolve("etcd"),
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers,
                "--unsafe-no-fsync");
    }

    private List<String> serverCommand() {
        Path certificates = folder.resolve("certificates");
        return List.of(
                programs.resolve("kubernetes/bin/kube-apiserver").toString(),
                "--etcd-servers=http://127.0.0.1:" + etcdPort,
                "--bind-address=127.0.0.1",
                // Required on a machine without a default route.
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--tls-cert-file=" + certificates.resolve("server.crt"),
                "--tls-private-key-file=" + certificates.resolve("server.key"),
                "--client-ca-file=" + (acceptsCertificates ? authority.ca() : ""),
                "--authorization-mode=RBAC",
                "--token-auth-file=" + folder.resolve("tokens.csv"),
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-account-key-file=" + certificates.resolve("accounts.crt"),
                "--service-account-signing-key-file=" + certificates.resolve("accounts.key"),
                "--service-cluster-ip-range=10.0.0.0/24",
                "--disable-admission-plugins=ServiceAccount",
                "--endpoint-reconciler-type=none",
                "--audit-policy-file=" + auditPolicy(),
                "--audit-log-path=" + requestLog());
    }

    /// Every request that was answered, one line of JSON each.
    public Path requestLog() {
        return folder.resolve("requests.log");
    }

    private Path auditPolicy() {
        try {
            return Files.writeString(
                    folder.resolve("audit.yaml"),
                    """
                    apiVersion: audit.k8s.io/v1
                    kind: Policy
                    omitStages: [RequestReceived]
                    rules: [{level: Metadata}]
                    """);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process run(String name, List<String> command) throws IOException {
        Process started =
                new ProcessBuilder(new ArrayList<>(command))
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        folder.resolve(name + ".log").toFile()))
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
        return started;
    }

    // ---- as the administrator

    /// Does something that is certain to succeed.
    ///
    /// @param body JSON or YAML; a merge patch for PATCH; empty for none
    /// @return the answer
    /// @throws AssertionError when it doesn't
    public String ask(String method, String path, String body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/yaml";
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                        .timeout(ANSWER_MAX)
                        .header("Authorization", "Bearer " + ADMIN)
                        .header("Accept", "application/json")
                        .header("Content-Type", type)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() >= 300) {
                throw new AssertionError(method + " " + path + ": " + answer.body());
            }
            return answer.body();
        } catch (IOException e) {
            throw new AssertionError(method + " " + path + ": " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /// Runs the command line for people as the administrator.
    ///
    /// @param input what it reads
    /// @return what it says
    /// @throws AssertionError when it fails
    public String kubectl(String input, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(programs.resolve("kubernetes/bin/kubectl").toString());
        command.add("--server=https://127.0.0.1:" + port);
        command.add("--certificate-authority=" + authority.ca());
        command.add("--token=" + ADMIN);
        command.addAll(List.of(arguments));
        Path given = Files.writeString(folder.resolve("kubectl.in"), input);
        Path said = folder.resolve("kubectl.out");
        Process process =
                new ProcessBuilder(command)
                        .redirectInput(given.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile())
                        .start();
        if (process.waitFor() != 0) {
            throw new AssertionError(String.join(" ", arguments) + ": " + Files.readString(said));
        }
        return Files.readString(said);
    }

    /// Makes a namespace in which the service account `tamada` may do what a role allows.
    ///
    /// @param role a manifest
    public void namespace(String name, String role) {
        ask("POST", "/api/v1/namespaces", "metadata: {name: " + name + "}");
        ask("POST", in(name, "serviceaccounts"), "metadata: {name: tamada}");
        ask(
                "POST",
                roles(name, "rolebindings"),
                """
                metadata: {name: tamada}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tamada}
                subjects: [{kind: ServiceAccount, name: tamada, namespace: %s}]
                """
                        .formatted(name));
        allow(name, role);
    }

    /// The role among several manifests.
    public static String role(String manifests) {
        return Stream.of(manifests.split("\n---\n"))
                .filter(manifest -> manifest.contains("\nkind: Role\n"))
                .findFirst()
                .orElseThrow();
    }

    /// Gives the service account this role in place of none.
    public void allow(String namespace, String role) {
        ask("POST", roles(namespace, "roles"), role);
        awaitAllowed(namespace, true);
    }

    /// Takes the role away.
    public void forbid(String namespace) {
        ask("DELETE", roles(namespace, "roles") + "/tamada", "");
        awaitAllowed(namespace, false);
    }

    /// The API server hears of its own roles a little later.
    private void awaitAllowed(String namespace, boolean wanted) {
        String question =
                """
                spec:
                  user: system:serviceaccount:%1$s:tamada
                  resourceAttributes: {namespace: %1$s, verb: patch, resource: pods}
                """
                        .formatted(namespace);
        Eventually.await(
                "the role counts",
                () ->
                        ask("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", question)
                                        .contains("\"allowed\":true")
                                == wanted);
    }

    /// The path of all objects of a kind.
    public static String in(String namespace, String resource) {
        return "/api/v1/namespaces/" + namespace + "/" + resource;
    }

    private static String roles(String namespace, String resource) {
        return "/apis/rbac.authorization.k8s.io/v1/namespaces/" + namespace + "/" + resource;
    }

    /// What a pod finds of its service account: a folder with `token` and `ca.crt`.
    public Path serviceAccount(String namespace) throws IOException {
        Path account = Files.createDirectories(folder.resolve("account-" + namespace));
        Files.copy(
                authority.ca(),
                account.resolve("ca.crt"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        return renewToken(namespace, account, Duration.ofHours(1));
    }

    /// Writes a new token into the folder.
    public Path renewToken(String namespace, Path account, Duration lifetime) throws IOException {
        String answer =
                ask(
                        "POST",
                        in(namespace, "serviceaccounts/tamada/token"),
                        "{kind: TokenRequest, apiVersion: authentication.k8s.io/v1, spec:"
                                + " {expirationSeconds: "
                                + lifetime.toSeconds()
                                + "}}");
        Map<?, ?> status = (Map<?, ?>) Json.parseObject(answer).get("status");
        Files.writeString(
                account.resolve("token"), (String) Objects.requireNonNull(status).get("token"));
        return account;
    }

    /// What a program outside of a pod is told of the same account: a kubeconfig, with the token
    /// and with its file, since Patroni reads no files of tokens.
    public Path kubeconfig(String namespace) throws IOException {
        Path account = serviceAccount(namespace);
        return Files.writeString(
                account.resolve("config"),
                """
                current-context: test
                clusters: [{name: test, cluster: {server: 'https://127.0.0.1:%d', certificate-authority: %s}}]
                users: [{name: tamada, user: {tokenFile: %s, token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: tamada}}]
                """
                        .formatted(
                                port,
                                account.resolve("ca.crt"),
                                account.resolve("token"),
                                Files.readString(account.resolve("token"))));
    }

    /// Makes the object of a pod that nobody runs.
    ///
    /// @param labels as YAML, for instance `{application: tamada}`
    /// @param address its IP
    public void pod(String namespace, String name, String labels, String address) {
        ask(
                "POST",
                in(namespace, "pods"),
                """
                metadata: {name: %s, labels: %s}
                spec: {nodeName: machine, containers: [{name: database, image: none}]}
                """
                        .formatted(name, labels));
        ask(
                "PATCH",
                in(namespace, "pods/" + name + "/status"),
                "{\"status\": {\"podIP\": \"" + address + "\", \"phase\": \"Running\"}}");
    }

    // ---- faults

    /// Stops the API server from answering, or lets it go on.
    public void freeze(boolean frozen) {
        Process running = server;
        if (running != null && running.isAlive()) {
            if (frozen) {
                Freezer.freeze(running.toHandle());
            } else {
                Freezer.thaw(running.toHandle());
            }
        }
    }

    /// Starts again with what was there before, as from a backup: whatever else is done meanwhile
    /// is forgotten, and versions of objects are given a second time.
    public void forget(Runnable meanwhile) throws IOException, InterruptedException {
        Path data = folder.resolve("etcd");
        Path backup = folder.resolve("backup");
        stop();
        copy(data, backup);
        start();
        meanwhile.run();
        stop();
        copy(backup, data);
        start();
    }

    private void stop() {
        end(server);
        end(etcd);
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        int code =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "rm -rf \"$2\" && cp -a \"$1\" \"$2\"",
                                "copy",
                                from.toString(),
                                to.toString())
                        .inheritIO()
                        .start()
                        .waitFor();
        if (code != 0) {
            throw new IOException("cannot copy " + from + " to " + to);
        }
    }

    /// Ends the API server alone; [#start] brings it back.
    public void kill() {
        end(server);
    }

    private static void end(@Nullable Process running) {
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        stop();
        http.close();
    }
}
