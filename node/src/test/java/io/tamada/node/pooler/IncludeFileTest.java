package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncludeFileTest {

    private static final PoolerTarget PRIMARY = target(5432, null);

    @TempDir private Path folder;

    private static PoolerTarget target(int port, @Nullable Incarnation incarnation) {
        return new PoolerTarget(new MemberName("pg1"), "postgres://10.0.0.1:" + port, incarnation);
    }

    private IncludeFile file(String content, String mode) throws IOException {
        Path path = Files.writeString(folder.resolve("primary.ini"), content);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        return new IncludeFile(path, Map.of("*", "pool_size=5"));
    }

    /// The same inode keeps its owner, group and ACL.
    @Test
    void a_writable_file_keeps_its_inode_and_loses_all_old_content() throws IOException {
        IncludeFile file = file("old = host=elsewhere\n".repeat(50), "rw-r-----");
        Object inode = Files.getAttribute(file.path(), "unix:ino");
        assertThat(file.pointsTo(PRIMARY)).isFalse();

        file.write(PRIMARY);

        assertThat(Files.getAttribute(file.path(), "unix:ino")).isEqualTo(inode);
        assertThat(file.path())
                .content()
                .contains("* = host=10.0.0.1 port=5432 pool_size=5\n")
                .doesNotContain("elsewhere");
        assertThat(file.pointsTo(PRIMARY)).isTrue();
        assertThat(file.pointsTo(target(5433, null))).isFalse();
    }

    @Test
    void an_oversized_file_is_replaced() throws IOException {
        IncludeFile file = file("", "rw-r-----");
        try (RandomAccessFile sparse = new RandomAccessFile(file.path().toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }
        assertThat(file.pointsTo(PRIMARY)).isFalse();

        file.write(PRIMARY);

        assertThat(file.pointsTo(PRIMARY)).isTrue();
    }

    @Test
    void only_another_known_incarnation_is_a_difference() throws IOException {
        SystemId system = new SystemId("7000000001");
        IncludeFile file = file("", "rw-r-----");

        file.write(target(5432, new Incarnation(system, 12)));

        assertThat(file.pointsTo(target(5432, new Incarnation(system, 12)))).isTrue();
        assertThat(file.pointsTo(target(5432, null))).isTrue();
        assertThat(file.pointsTo(target(5432, new Incarnation(system, 1)))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r-----", "r--r-----"})
    void the_group_and_the_mode_are_kept(String mode) throws IOException {
        IncludeFile file = file("", mode);
        Object primaryGroup = Files.getAttribute(file.path(), "unix:gid");
        Optional<Integer> other =
                Files.readAllLines(Path.of("/proc/self/status")).stream()
                        .filter(line -> line.startsWith("Groups:"))
                        .flatMap(line -> Stream.of(line.split("\\D+", -1)))
                        .filter(group -> !group.isEmpty())
                        .map(Integer::valueOf)
                        .filter(group -> !group.equals(primaryGroup))
                        .findFirst();
        if (other.isPresent()) {
            Files.setAttribute(file.path(), "unix:gid", other.get());
        }

        file.write(PRIMARY);

        assertThat(file.pointsTo(PRIMARY)).isTrue();
        assertThat(Files.getPosixFilePermissions(file.path()))
                .isEqualTo(PosixFilePermissions.fromString(mode));
        assumeTrue(other.isPresent(), "this user has no supplementary group");
        assertThat(Files.getAttribute(file.path(), "unix:gid")).isEqualTo(other.orElseThrow());
    }
}
