package io.tamada.tools.measure;

import io.tamada.testkit.internal.KubernetesServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Runs a Kubernetes API server with Pod objects that never run, until it is terminated:
/// `PodObjects DIRECTORY SCOPE POD...`.
///
/// The namespace is named after the scope and has the permissions that the manifests grant. Prints
/// `ready` when the server is up. DIRECTORY then contains the kubeconfig `account-SCOPE/config`,
/// and `requests.log` with one line per completed request.
class PodObjects {
    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        String scope = arguments[1];
        List<String> pods = Arrays.asList(arguments).subList(2, arguments.length);
        KubernetesServer server = KubernetesServer.in(folder);
        Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        server.start();
        server.namespace(scope, KubernetesServer.role(Files.readString(Path.of("dist/src/main/dist/kubernetes/base/tamada.yaml"))));
        for (String pod : pods) {
            server.pod(scope, pod, "{application: tamada, cluster-name: " + scope + "}", "10.1.0." + (1 + pods.indexOf(pod)));
        }
        server.kubeconfig(scope);
        System.out.println("ready");
        new CountDownLatch(1).await();
    }
}
