/// Limits that several modules enforce, and the text of sizes. Not part of the public API.
@NullMarked
package io.tamada.ha.limits;

import org.jspecify.annotations.NullMarked;
