/// The node's settings and checks, and what the `tamada` command needs beyond the public API.
@NullMarked
package io.tamada.node.internal;

import org.jspecify.annotations.NullMarked;
