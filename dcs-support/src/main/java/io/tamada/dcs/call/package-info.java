/// The choice of a server for each call, shared by the DCS backends that have equal servers.
@NullMarked
package io.tamada.dcs.call;

import org.jspecify.annotations.NullMarked;
