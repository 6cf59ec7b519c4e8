package io.tamada.configuration.launch;

import io.tamada.ha.model.ConfigDocument;
import java.util.Map;
import java.util.Optional;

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

    /// Says what to install for a configuration that none of the installed backends serves.
    public static Optional<String> missingFor(ConfigDocument configuration) {
        return BY_SECTION.keySet().stream()
                .sorted()
                .filter(section -> configuration.at(section) != null)
                .findFirst()
                .map(section ->
                        "the backend for the section '%s' is not installed; add tamada-dcs-%s-VERSION-standalone.jar to the class path or, with java -jar, to the directory of the program's jar"
                                .formatted(section, BY_SECTION.get(section)));
    }
}
