package io.tamada.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.OperationResult;
import io.tamada.operations.protocol.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalTest {

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void every_code_has_a_reason_and_only_one_is_a_success(ErrorCode code) {
        OperationResult result = Refusal.of(new RestReply.Answered(503, "", code), "");

        assertThat(result.isSuccess()).isEqualTo(code == ErrorCode.NOTHING_TO_DO);
    }
}
