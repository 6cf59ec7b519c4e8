/// The Kubernetes DCS backend, which stores all state in annotations using Patroni's layout.
@NullMarked
package io.tamada.dcs.kubernetes;

import org.jspecify.annotations.NullMarked;
