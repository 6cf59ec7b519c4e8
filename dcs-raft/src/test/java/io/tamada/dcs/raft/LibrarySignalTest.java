package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibrarySignalTest {

    @Test
    void a_node_leaves_sigusr_2_to_the_jvm(@TempDir Path folder) throws Exception {
        try (RaftGroup group = RaftGroup.patient(1, folder)) {
            group.leader();
        }
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> handler = Class.forName("sun.misc.SignalHandler");
        Method handle = signal.getMethod("handle", signal, handler);
        Object usr2 = signal.getConstructor(String.class).newInstance("USR2");
        Object ignored = handler.getField("SIG_IGN").get(null);

        Object installed = handle.invoke(null, usr2, ignored);
        handle.invoke(null, usr2, installed);

        assertThat(installed).isNotSameAs(ignored);
        assertThat(installed.getClass().getName()).doesNotStartWith("com.alipay");
    }
}
