@NullMarked
package io.tamada.ctl.chaos;

import org.jspecify.annotations.NullMarked;
