package io.tamada.rest.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProductVersionTest {

    @Test
    void the_version_is_not_taken_from_the_jar_of_an_application(@TempDir Path directory)
            throws Exception {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, "0.2.0");
        Path jar = directory.resolve("shop.jar");
        String name = ProductVersion.class.getName();
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code =
                        ProductVersion.class.getResourceAsStream("ProductVersion.class")) {
            out.putNextEntry(new JarEntry(name.replace('.', '/') + ".class"));
            out.write(Objects.requireNonNull(code).readAllBytes());
            out.putNextEntry(
                    new JarEntry("META-INF/maven/io.tamada/tamada-rest-api/pom.properties"));
            out.write("version=7.8.9\n".getBytes(UTF_8));
        }

        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            assertThat(loader.loadClass(name).getField("OWN").get(null)).isEqualTo("7.8.9");
        }
    }
}
