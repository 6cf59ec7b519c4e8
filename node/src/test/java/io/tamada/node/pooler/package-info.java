@NullMarked
package io.tamada.node.pooler;

import org.jspecify.annotations.NullMarked;
