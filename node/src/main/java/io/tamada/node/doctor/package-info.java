/// The checks of `tamada doctor`. They change nothing.
@NullMarked
package io.tamada.node.doctor;

import org.jspecify.annotations.NullMarked;
