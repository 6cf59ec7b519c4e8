/// The product's version, for Tamada's own modules.
@NullMarked
package io.tamada.rest.internal;

import org.jspecify.annotations.NullMarked;
