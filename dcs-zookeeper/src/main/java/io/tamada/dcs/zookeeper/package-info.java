/// The ZooKeeper DCS backend, using Patroni's key layout.
@NullMarked
package io.tamada.dcs.zookeeper;

import org.jspecify.annotations.NullMarked;
