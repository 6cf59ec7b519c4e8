@NullMarked
package io.tamada.pg.config;

import org.jspecify.annotations.NullMarked;
