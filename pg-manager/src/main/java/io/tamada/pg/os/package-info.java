/// Processes, programs, threads and runtime files of the host.
@NullMarked
package io.tamada.pg.os;

import org.jspecify.annotations.NullMarked;
