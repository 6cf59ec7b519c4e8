package io.tamada.ha.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class ErrorsTest {

    @Test
    void a_failure_without_a_message_is_named_by_its_kind() {
        assertThat(Errors.text(new IOException("disk full"))).isEqualTo("disk full");
        assertThat(Errors.text(new ClosedChannelException())).isEqualTo("ClosedChannelException");
    }
}
