/// Test support for Tamada's own modules.
@NullMarked
package io.tamada.testkit.internal;

import org.jspecify.annotations.NullMarked;
