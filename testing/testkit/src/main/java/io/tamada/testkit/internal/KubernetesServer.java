package io.tamada.testkit.internal;

import io.tamada.dcs.Json;
import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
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

/// A real Kubernetes API server and a real etcd, each in its own process. It provides objects and
/// RBAC, but runs no pods. It can be frozen, killed and restarted with its data.
public final class KubernetesServer implements AutoCloseable {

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

    /// Creates a server without starting it. Skips the test with a message if the binaries are
    /// missing.
    ///
    /// @param folder the directory for its data and logs
    public static KubernetesServer in(Path folder) throws IOException, InterruptedException {
        String unpacked = System.getenv("TAMADA_SERVERS");
        Path programs = Path.of(unpacked == null ? "" : unpacked);
        for (String program : List.of("kubernetes/bin/kube-apiserver", "etcd/usr/bin/etcd")) {
            Assumptions.assumeTrue(
                    unpacked != null && Files.isExecutable(programs.resolve(program)),
                    program + " is not installed; run dev/servers/install kubernetes etcd");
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

    /// Returns the server's certificate, key and CA, for a proxy between it and its clients.
    public PemTls tls() {
        Path certificates = folder.resolve("certificates");
        return new PemTls(
                "test",
                authority.ca(),
                certificates.resolve("server.crt"),
                certificates.resolve("server.key"),
                true);
    }

    /// Returns the CA that signed the server's certificate.
    public Certificates authority() {
        return authority;
    }

    /// Enables client certificates from the next start. A client with a certificate from
    /// [#authority] authenticates as its common name.
    public void acceptClientCertificates() {
        acceptsCertificates = true;
    }

    /// Starts the processes that are not running, and waits until the API server responds.
    public KubernetesServer start() throws IOException {
        if (etcd == null || !etcd.isAlive()) {
            etcd = run("etcd", etcdCommand());
        }
        startServer();
        Eventually.await(
                "the API server responds",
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
                // Required on a host without a default route.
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

    /// Returns the audit log, with one JSON line per completed request.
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

    /// Sends a request that is expected to succeed.
    ///
    /// @param body JSON or YAML; a merge patch for PATCH; empty for none
    /// @return the response body
    /// @throws AssertionError if the request fails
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

    /// Runs `kubectl` as the administrator.
    ///
    /// @param input its standard input
    /// @return its output
    /// @throws AssertionError if it fails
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

    /// Creates a namespace with the service account `tamada`, bound to a role.
    ///
    /// @param role the Role manifest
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

    /// Extracts the Role from the shipped manifests, for a cluster and pods of any name.
    public static String role(String manifests) {
        return Stream.of(manifests.split("\n---\n"))
                .filter(manifest -> manifest.contains("\nkind: Role\n"))
                .findFirst()
                .orElseThrow()
                .replace("demo-member", "tamada")
                .replaceAll("\n *resourceNames: .*", "");
    }

    /// Grants this role to a service account that has none.
    public void allow(String namespace, String role) {
        ask("POST", roles(namespace, "roles"), role);
        awaitAllowed(namespace, true);
    }

    /// Revokes the role.
    public void forbid(String namespace) {
        ask("DELETE", roles(namespace, "roles") + "/tamada", "");
        awaitAllowed(namespace, false);
    }

    /// The API server applies role changes after a short delay.
    private void awaitAllowed(String namespace, boolean wanted) {
        String question =
                """
                spec:
                  user: system:serviceaccount:%1$s:tamada
                  resourceAttributes: {namespace: %1$s, verb: patch, resource: pods}
                """
                        .formatted(namespace);
        Eventually.await(
                "the role takes effect",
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

    /// Creates the service account directory as a pod sees it, with `token` and `ca.crt`.
    public Path serviceAccount(String namespace) throws IOException {
        Path account = Files.createDirectories(folder.resolve("account-" + namespace));
        Files.copy(
                authority.ca(),
                account.resolve("ca.crt"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        return renewToken(namespace, account, Duration.ofHours(1));
    }

    /// Writes a new token to the directory.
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

    /// Creates a kubeconfig for the same account, for use outside a pod. It contains both the token
    /// and the token file, because Patroni does not read token files.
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

    /// Creates a Pod object, which is never run.
    ///
    /// @param labels as YAML, for example `{application: tamada}`
    /// @param address its IP address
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

    /// Suspends or resumes the API server.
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

    /// Simulates a restore from backup. The changes made by `meanwhile` are lost, and resource
    /// versions are reused.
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

    /// Kills only the API server. [#start] restarts it.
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
