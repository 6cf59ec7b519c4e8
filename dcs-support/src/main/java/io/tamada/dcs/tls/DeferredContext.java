package io.tamada.dcs.tls;

import io.tamada.ha.model.Errors;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Creates a TLS context at its first use. Loading TLS costs a new JVM more than a whole request,
/// and many clusters use plain HTTP.
public final class DeferredContext implements Supplier<SSLContext> {
    private final Source source;
    private @Nullable SSLContext created;

    /// Fails only if the runtime has no TLS. Read files beforehand, so that their errors are
    /// reported early.
    public interface Source {
        SSLContext create() throws IOException, GeneralSecurityException;
    }

    private DeferredContext(Source source) {
        this.source = source;
    }

    public static SSLContext of(Source source) {
        return new RenewingContext(new DeferredContext(source), null, null);
    }

    @Override
    public synchronized SSLContext get() {
        if (created == null) {
            try {
                created = source.create();
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalStateException(Errors.text(e), e);
            }
        }
        return created;
    }
}
