package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.BadInputProgram.End;
import io.tamada.testkit.internal.EtcdServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With the file that `tamadactl configure` writes, `tamadactl` can reach the DCS.
@Tag("integration")
class ConfigureTest {

    @TempDir private Path folder;

    @Test
    void the_written_file_lets_tamadactl_reach_the_dcs() throws Exception {
        String control = Programs.control().toString();
        Path file = folder.resolve("own/tamadactl.yaml");
        try (EtcdServer store = EtcdServer.single(folder).start().serving();
                BadInputProgram program = new BadInputProgram(folder)) {
            String url = "etcd3://127.0.0.1:" + store.port();
            End written =
                    program.run(
                            control,
                            "configure",
                            "-c",
                            file.toString(),
                            "-d",
                            url,
                            "--scope",
                            "batman",
                            "--force");
            assertThat(written).isEqualTo(new End(0, "Written: " + file + "\n"));
            assertThat(Files.readString(file)).contains("127.0.0.1:" + store.port());

            End listed = program.run(control, "-c", file.toString(), "list");
            assertThat(listed.said()).contains("Cluster: batman");
            assertThat(listed.code()).isZero();
        }
    }
}
