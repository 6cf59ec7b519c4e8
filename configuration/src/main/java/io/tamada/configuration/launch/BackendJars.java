package io.tamada.configuration.launch;

import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/// The artifacts of Tamada's own backends, for the error about a missing one.
public final class BackendJars {

    private static final Map<String, String> BY_SECTION =
            Map.of(
                    "raft",
                    "raft",
                    "etcd",
                    "etcd",
                    "etcd3",
                    "etcd",
                    "consul",
                    "consul",
                    "zookeeper",
                    "zookeeper",
                    "exhibitor",
                    "zookeeper",
                    "kubernetes",
                    "kubernetes");

    private BackendJars() {}

    /// Returns a message that says which backend to install for the DCS section of a configuration.
    public static Optional<String> missingFor(ConfigDocument configuration) {
        return BY_SECTION.keySet().stream()
                .sorted()
                .filter(section -> configuration.at(section) != null)
                .findFirst()
                .map(section -> advice(section, "tamada-dcs-" + BY_SECTION.get(section)));
    }

    /// Returns the message for an installation without any backend.
    public static String missingAny() {
        return "no DCS backend is installed; " + remedy("tamada-dcs-NAME");
    }

    private static String advice(String section, String artifact) {
        String backend = "the backend for the section '%s' ".formatted(section);
        return versionOf(artifact)
                .or(() -> AdjacentBackends.versionOf(artifact))
                .filter(version -> !version.equals(ownVersion()))
                .map(version ->
                        backend
                                + "has version %s, but Tamada has %s; remove it, and %s"
                                        .formatted(version, ownVersion(), remedy(artifact)))
                .orElse(backend + "is not installed; " + remedy(artifact));
    }

    /// Returns how to install a backend: as a standalone jar for the commands, or as a dependency
    /// for an application that embeds Tamada.
    private static String remedy(String artifact) {
        boolean command =
                Stream.of("io/tamada/agent/AgentMain.class", "io/tamada/ctl/CtlMain.class")
                        .anyMatch(main -> loader().getResource(main) != null);
        return (command
                        ? "add %s-%s-standalone.jar to the class path or, with java -jar, to the directory of the program's jar"
                        : "add the dependency io.tamada:%s:%s")
                .formatted(artifact, ownVersion());
    }

    private static String ownVersion() {
        return versionOf("tamada-configuration").orElse("VERSION");
    }

    private static Optional<String> versionOf(String artifact) {
        Properties build = new Properties();
        try (InputStream file =
                loader().getResourceAsStream(
                                "META-INF/maven/io.tamada/" + artifact + "/pom.properties")) {
            if (file != null) {
                build.load(file);
            }
        } catch (IOException _) {
            // The message then has no version.
        }
        return Optional.ofNullable(build.getProperty("version"));
    }

    private static ClassLoader loader() {
        return BackendJars.class.getClassLoader();
    }
}
