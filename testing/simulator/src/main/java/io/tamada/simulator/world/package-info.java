/// The simulated world: hosts, network, DCS, PostgreSQL servers and clients.
@NullMarked
package io.tamada.simulator.world;

import org.jspecify.annotations.NullMarked;
