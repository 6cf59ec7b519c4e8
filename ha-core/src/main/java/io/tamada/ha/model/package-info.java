/// Immutable domain values without side effects.
@NullMarked
package io.tamada.ha.model;

import org.jspecify.annotations.NullMarked;
