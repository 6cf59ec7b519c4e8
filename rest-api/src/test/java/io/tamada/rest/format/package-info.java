@NullMarked
package io.tamada.rest.format;

import org.jspecify.annotations.NullMarked;
