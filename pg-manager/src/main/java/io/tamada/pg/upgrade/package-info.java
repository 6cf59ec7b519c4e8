/// The local steps of a major upgrade. Each can be repeated after a crash, or undone.
@NullMarked
package io.tamada.pg.upgrade;

import org.jspecify.annotations.NullMarked;
