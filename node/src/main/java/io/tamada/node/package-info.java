/// A complete, fenced member of a cluster inside your own program: start with [TamadaNode].
@NullMarked
package io.tamada.node;

import org.jspecify.annotations.NullMarked;
