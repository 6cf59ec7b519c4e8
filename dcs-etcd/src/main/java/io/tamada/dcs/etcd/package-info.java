/// The etcd DCS backends, using Patroni's key layout.
@NullMarked
package io.tamada.dcs.etcd;

import org.jspecify.annotations.NullMarked;
