/// TLS configuration from PEM files, for clients and servers.
@NullMarked
package io.tamada.dcs.tls;

import org.jspecify.annotations.NullMarked;
