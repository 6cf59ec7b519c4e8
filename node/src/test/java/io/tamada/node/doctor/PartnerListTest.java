package io.tamada.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartnerListTest {

    @Test
    void aReplacedHostIsReportedWithTheListToSet() {
        Finding finding =
                PartnerList.check(
                                "raft", List.of("b:1", "c:1"), "a:1", List.of("a:1", "c:1", "d:1"))
                        .orElseThrow();
        assertThat(finding.message()).contains("b:1 is not a voter", "the voter d:1 is missing");
        assertThat(finding.remedy()).contains("[c:1, d:1]");
    }

    @Test
    void theOwnAddressMayBeListedAndNeedNotVoteYet() {
        assertThat(PartnerList.check("raft", List.of("a:1", "b:1"), "a:1", List.of("b:1")))
                .isEmpty();
        assertThat(PartnerList.check("raft", List.of("b:1"), "a:1", List.of("a:1", "b:1")))
                .isEmpty();
    }

    @Test
    void unknownVotersAreNoEvidence() {
        assertThat(PartnerList.check("raft", List.of("b:1"), "a:1", List.of())).isEmpty();
    }
}
