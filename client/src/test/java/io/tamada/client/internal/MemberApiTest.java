package io.tamada.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberApiTest {

    private static final RestReply WELL = new RestReply.Answered(200, "{}", null);
    private static final RestReply LATE = new RestReply.NoResponse("timeout");
    private static final RestReply REFUSED = new RestReply.Unreachable("connection refused");

    /// Asks two members that give these replies, one for each request.
    private static List<RestReply> getAll(List<RestReply> a, List<RestReply> b) {
        Queue<RestReply> ofA = new ArrayDeque<>(a);
        Queue<RestReply> ofB = new ArrayDeque<>(b);
        MemberApi api = (m, _, _, _, _) -> (m.name().value().equals("a") ? ofA : ofB).remove();
        List<MemberStatus> members =
                Stream.of("a", "b")
                        .map(n -> MemberStatus.builder(MemberName.of(n)).build())
                        .toList();
        return api.getAll(members, "health", Duration.ofSeconds(2));
    }

    @Test
    void a_slow_start_of_the_client_does_not_make_the_members_unreachable() {
        assertThat(getAll(List.of(LATE, WELL), List.of(REFUSED, REFUSED)))
                .containsExactly(WELL, REFUSED);
    }

    @Test
    void members_that_do_not_respond_are_asked_at_most_twice() {
        assertThat(getAll(List.of(LATE, LATE, WELL), List.of(LATE, LATE, WELL)))
                .containsExactly(LATE, LATE);
    }

    @Test
    void a_lost_host_costs_one_timeout() {
        assertThat(getAll(List.of(WELL, WELL), List.of(LATE, WELL))).containsExactly(WELL, LATE);
    }
}
