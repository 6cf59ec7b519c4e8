@NullMarked
package io.tamada.node.generate;

import org.jspecify.annotations.NullMarked;
