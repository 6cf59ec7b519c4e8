/// `tamadactl chaos`: faults for test clusters.
@NullMarked
package io.tamada.ctl.chaos;

import org.jspecify.annotations.NullMarked;
