package io.tamada.jdbc.internal;

import java.io.IOException;
import javax.net.ssl.SSLContext;

/// The TLS settings for the REST API. Pools with equal settings share their requests.
public interface ApiTls {

    /// Reads the certificates. It is called again after a failed request, so renewed files take
    /// effect.
    SSLContext load() throws IOException;
}
