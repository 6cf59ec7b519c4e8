/// The service provider interface for DCS backends, and the computation of leader lease expiry.
@NullMarked
package io.tamada.ha.dcs;

import org.jspecify.annotations.NullMarked;
