/// Checks that an address from a member key still leads to that member. Internal.
@NullMarked
package io.tamada.dcs.peer;

import org.jspecify.annotations.NullMarked;
