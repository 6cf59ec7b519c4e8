/// The read-only checks of `tamada doctor`.
@NullMarked
package io.tamada.node.doctor;

import org.jspecify.annotations.NullMarked;
