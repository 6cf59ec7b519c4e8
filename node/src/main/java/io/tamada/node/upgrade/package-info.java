/// The coordination of a major upgrade. While it lasts, it takes the place of the HA engine.
@NullMarked
package io.tamada.node.upgrade;

import org.jspecify.annotations.NullMarked;
