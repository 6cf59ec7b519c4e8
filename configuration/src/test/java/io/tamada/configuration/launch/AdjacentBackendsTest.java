package io.tamada.configuration.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdjacentBackendsTest {

    private static final String SERVICE = "META-INF/services/io.tamada.ha.dcs.DcsProvider";

    @TempDir private Path folder;

    private Path jar(String name, String entry, String... attributes) throws IOException {
        String text = "Manifest-Version: 1.0\n" + String.join("\n", attributes) + "\n";
        Path file = folder.resolve(name);
        try (JarOutputStream out =
                new JarOutputStream(
                        Files.newOutputStream(file),
                        new Manifest(
                                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))))) {
            out.putNextEntry(new JarEntry(entry));
        }
        return file;
    }

    @Test
    void a_self_contained_program_gets_only_backends() throws IOException {
        Path program = jar("agent.jar", "a", "Implementation-Version: 2");
        Path own =
                jar(
                        "b.jar",
                        SERVICE,
                        "Implementation-Title: tamada-dcs-etcd",
                        "Implementation-Version: 2");
        Path foreign = jar("c.jar", SERVICE, "Implementation-Version: 7");
        jar("a.jar", SERVICE, "Implementation-Title: tamada-dcs-etcd", "Implementation-Version: 1");
        jar("unrelated.jar", "a");
        Files.writeString(folder.resolve("broken.jar"), "no archive");

        assertThat(AdjacentBackends.jarsNextTo(program)).containsExactly(own, foreign);
    }

    @Test
    void a_jar_that_another_user_can_change_is_not_trusted() throws IOException {
        Path backend = jar("backend.jar", SERVICE);
        Set<String> owners = AdjacentBackends.trustedOwners(jar("agent.jar", "a"));
        Files.setPosixFilePermissions(backend, PosixFilePermissions.fromString("rw-rw-r--"));

        assertThat(AdjacentBackends.isTrusted(backend, owners)).isTrue();
        assertThat(AdjacentBackends.isTrusted(backend, Set.of("somebody-else"))).isFalse();

        Files.setPosixFilePermissions(backend, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(AdjacentBackends.isTrusted(backend, owners)).isFalse();
    }

    @Test
    void a_program_among_its_libraries_gets_them_all() throws IOException {
        Path program = jar("agent.jar", "a", "Class-Path: library.jar");
        Path backend = jar("backend.jar", SERVICE);
        Path library = jar("its-library.jar", "a");

        assertThat(AdjacentBackends.jarsNextTo(program)).containsExactly(backend, library);
    }
}
