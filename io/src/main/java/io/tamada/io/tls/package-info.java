/// TLS configuration from PEM files, for clients and servers.
@NullMarked
package io.tamada.io.tls;

import org.jspecify.annotations.NullMarked;
