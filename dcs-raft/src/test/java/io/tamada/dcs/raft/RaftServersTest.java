package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.model.MemberName;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RaftServersTest {

    @Test
    void aPartnerIsAbsentIfItsMemberHasNoKeyOrItDoesNotRespond(@TempDir Path folder)
            throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder);
                RaftStore neighbor =
                        group.client("secret", KeyPaths.of("/service", "other", null))) {
            Set<MemberName> both = Set.of(MemberName.of("m1"), MemberName.of("m2"));
            assertThat(absent(group.store(0), both)).isEmpty();
            assertThat(absent(group.store(0), Set.of(MemberName.of("m1"))))
                    .containsExactly(group.address(2).toString());
            assertThat(absent(neighbor, Set.of())).as("for another cluster").isEmpty();

            group.stop(1);
            assertThat(absent(group.store(0), both)).containsExactly(group.address(1).toString());
        }
    }

    private static List<String> absent(RaftStore store, Set<MemberName> present)
            throws InterruptedException {
        return store.servers().orElseThrow().absent(present, RaftGroup.in(30));
    }
}
