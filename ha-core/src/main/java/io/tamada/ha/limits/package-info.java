/// Limits that several modules enforce. Not part of the public API.
@NullMarked
package io.tamada.ha.limits;

import org.jspecify.annotations.NullMarked;
