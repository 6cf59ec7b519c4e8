package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ForwardingPostgresControlTest {

    /// A default method that is not forwarded would compile, and answer in the server's place.
    @Test
    void every_method_is_forwarded() {
        assertThat(signatures(ForwardingPostgresControl.class.getDeclaredMethods()))
                .containsAll(signatures(PostgresControl.class.getDeclaredMethods()).toList());
    }

    private static Stream<String> signatures(Method[] methods) {
        return Stream.of(methods)
                .filter(method -> !method.isSynthetic())
                .map(method -> method.getName() + List.of(method.getParameterTypes()));
    }
}
