/// The entry point for embedding: build and start an agent, read its status and send it requests.
@NullMarked
package io.tamada.ha;

import org.jspecify.annotations.NullMarked;
