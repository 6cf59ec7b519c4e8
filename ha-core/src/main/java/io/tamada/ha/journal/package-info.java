/// Decisions with their complete input, for the journal files and for replay.
@NullMarked
package io.tamada.ha.journal;

import org.jspecify.annotations.NullMarked;
