@NullMarked
package io.tamada.client;

import org.jspecify.annotations.NullMarked;
