/// The Consul DCS backend, using the HTTP API and Patroni's key layout.
@NullMarked
package io.tamada.dcs.consul;

import org.jspecify.annotations.NullMarked;
