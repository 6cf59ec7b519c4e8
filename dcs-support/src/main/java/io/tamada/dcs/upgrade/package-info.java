/// What the agents and the client exchange during a major upgrade.
@NullMarked
package io.tamada.dcs.upgrade;

import org.jspecify.annotations.NullMarked;
