/// The HTTP server: connections, requests, responses and TLS.
@NullMarked
package io.tamada.rest.http;

import org.jspecify.annotations.NullMarked;
