/// Time as an input: monotonic time for leases and timeouts, and wall-clock time for schedules and
/// display.
@NullMarked
package io.tamada.ha.time;

import org.jspecify.annotations.NullMarked;
