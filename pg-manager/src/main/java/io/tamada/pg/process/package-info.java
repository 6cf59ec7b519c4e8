/// Operating system processes and sockets: starting, signalling and watching. Internal.
@NullMarked
package io.tamada.pg.process;

import org.jspecify.annotations.NullMarked;
