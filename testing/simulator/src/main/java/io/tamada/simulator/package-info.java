/// Runs the production engine with simulated time, DCS, network and PostgreSQL.
@NullMarked
package io.tamada.simulator;

import org.jspecify.annotations.NullMarked;
