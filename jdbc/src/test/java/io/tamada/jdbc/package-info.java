@NullMarked
package io.tamada.jdbc;

import org.jspecify.annotations.NullMarked;
