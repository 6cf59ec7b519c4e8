/// Generates a configuration: a sample, or one that describes a running server.
@NullMarked
package io.tamada.node.generate;

import org.jspecify.annotations.NullMarked;
