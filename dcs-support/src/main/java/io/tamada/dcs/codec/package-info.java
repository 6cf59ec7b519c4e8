/// The JSON formats of the DCS keys.
@NullMarked
package io.tamada.dcs.codec;

import org.jspecify.annotations.NullMarked;
