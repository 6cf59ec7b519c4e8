/// The time zone with which the JDBC driver logs in.
@NullMarked
package io.tamada.dcs.zone;

import org.jspecify.annotations.NullMarked;
