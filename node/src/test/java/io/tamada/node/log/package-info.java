@NullMarked
package io.tamada.node.log;

import org.jspecify.annotations.NullMarked;
