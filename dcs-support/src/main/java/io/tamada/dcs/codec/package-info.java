/// The JSON formats of the DCS keys and of the journal.
@NullMarked
package io.tamada.dcs.codec;

import org.jspecify.annotations.NullMarked;
