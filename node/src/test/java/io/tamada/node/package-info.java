@NullMarked
package io.tamada.node;

import org.jspecify.annotations.NullMarked;
