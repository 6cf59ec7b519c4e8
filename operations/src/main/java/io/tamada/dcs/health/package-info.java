/// The verdict on a cluster's health, as a pure function of the DCS keys and of what the members
/// report. The REST API and the client both use it.
@NullMarked
package io.tamada.dcs.health;

import org.jspecify.annotations.NullMarked;
