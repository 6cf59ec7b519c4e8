package io.tamada.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartnerListTest {

    @Test
    void a_replaced_host_is_reported_with_the_list_to_set() {
        Finding finding =
                PartnerList.check(
                                "raft", List.of("b:1", "c:1"), "a:1", List.of("a:1", "c:1", "d:1"))
                        .orElseThrow();
        assertThat(finding.message()).contains("b:1 is not a voter", "the voter d:1 is missing");
        assertThat(finding.remedy()).contains("[c:1, d:1]");
    }

    @Test
    void the_own_address_may_be_listed_and_need_not_vote_yet() {
        assertThat(PartnerList.check("raft", List.of("a:1", "b:1"), "a:1", List.of("b:1")))
                .isEmpty();
        assertThat(PartnerList.check("raft", List.of("b:1"), "a:1", List.of("a:1", "b:1")))
                .isEmpty();
    }

    @Test
    void nothing_is_reported_while_the_voters_are_unknown() {
        assertThat(PartnerList.check("raft", List.of("b:1"), "a:1", List.of())).isEmpty();
    }
}
