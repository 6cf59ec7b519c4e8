/// Connects the steps of a major upgrade to the HA engine.
@NullMarked
package io.tamada.node.upgrade;

import org.jspecify.annotations.NullMarked;
