/// Pure functions that say which members can be promoted, and why the others cannot.
@NullMarked
package io.tamada.ha.health;

import org.jspecify.annotations.NullMarked;
