@NullMarked
package io.tamada.jdbc.internal;

import org.jspecify.annotations.NullMarked;
