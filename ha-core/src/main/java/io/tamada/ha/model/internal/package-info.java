/// Functions on the model that only Tamada's own modules use.
@NullMarked
package io.tamada.ha.model.internal;

import org.jspecify.annotations.NullMarked;
