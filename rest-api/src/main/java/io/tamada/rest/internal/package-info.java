/// The product's version and the outcome of a reload, for Tamada's own modules.
@NullMarked
package io.tamada.rest.internal;

import org.jspecify.annotations.NullMarked;
