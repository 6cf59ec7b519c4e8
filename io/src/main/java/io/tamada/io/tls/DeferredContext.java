package io.tamada.io.tls;

import io.tamada.ha.model.internal.Errors;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Creates a TLS context at its first use.
final class DeferredContext implements Supplier<SSLContext> {
    private final Callable<SSLContext> source;
    private @Nullable SSLContext created;

    DeferredContext(Callable<SSLContext> source) {
        this.source = source;
    }

    @Override
    public synchronized SSLContext get() {
        if (created == null) {
            try {
                created = source.call();
            } catch (Exception e) {
                throw new IllegalStateException(Errors.text(e), e);
            }
        }
        return created;
    }
}
