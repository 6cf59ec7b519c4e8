package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.YamlText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `tamada --generate-members`. `dev/package-test` runs clusters from its files.
@Tag("integration")
@Tag("full")
class GenerateMembersTest {
    @TempDir private Path folder;

    private String generate(int code, String arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(Programs.agent().toString(), "--generate-members"));
        command.addAll(List.of(arguments.split(" ")));
        Process process =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(code);
        return output;
    }

    private ConfigDocument file(String name) throws Exception {
        Path file = folder.resolve(name + ".yml");
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        return YamlText.parse(Files.readString(file));
    }

    @Test
    void theMembersSharePasswordsThatNoOtherClusterHas() throws Exception {
        String output = generate(0, "a --scope shop 10.1.0.1 no=10.2.0.2 fd00::3");
        generate(0, "b 10.1.0.1");

        assertThat(file("a/no").root()).containsEntry("name", "no").containsEntry("scope", "shop");
        assertThat(file("a/no").at("raft", "partner_addrs"))
                .isEqualTo(List.of("10.1.0.1:2222", "[fd00::3]:2222"));
        Object password = file("a/node1").at("raft", "password");
        assertThat(password)
                .isEqualTo(file("a/node3").at("raft", "password"))
                .isNotEqualTo(file("b/node1").at("raft", "password"))
                .isNotEqualTo(file("a/node1").at("restapi", "authentication", "password"));
        assertThat(output).doesNotContain(String.valueOf(password));
        assertThat(folder.resolve("a/node1.yml"))
                .content()
                .contains("10.2.0.0/24")
                .doesNotContain("#FIXME", "10.0.0.");
        assertThat(file("b/node1").at("bootstrap", "dcs", "synchronous_mode_strict")).isNull();
    }

    @Test
    void aLaterMemberCannotBootstrapAndNothingIsOverwritten() throws Exception {
        generate(0, ". 10.1.0.1");
        ConfigDocument first = file("node1");

        assertThat(generate(0, ". --join node1.yml late=10.9.0.4"))
                .contains("pg_hba", "10.9.0.0/24");
        assertThat(file("late").at("bootstrap")).isNull();
        assertThat(file("late").at("raft", "partner_addrs")).isEqualTo(List.of("10.1.0.1:2222"));
        assertThat(file("late").at("postgresql", "authentication"))
                .isEqualTo(first.at("postgresql", "authentication"));

        assertThat(generate(1, ". new=10.1.0.2 node1=10.1.0.1")).contains("node1.yml exists");
        assertThat(file("node1")).isEqualTo(first);
        assertThat(folder.resolve("new.yml")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "2, 10.1.0.1 10.1.0.2, a directory",
        "1, a 10.1.0.1:5432, without a port",
        "1, a 10.1.0.1 10.1.0.1, twice",
        "1, a ../x=10.1.0.1, not a host",
        "1, a 0.0.0.0, IP address",
        "1, a --join missing.yml n=10.1.0.4, cannot read"
    })
    void badInputWritesNothing(int code, String arguments, String error) throws Exception {
        assertThat(generate(code, arguments)).contains(error);
        assertThat(folder).isEmptyDirectory();
    }
}
