/// The web console, in a real browser.
@NullMarked
package io.tamada.dist.cluster.console;

import org.jspecify.annotations.NullMarked;
