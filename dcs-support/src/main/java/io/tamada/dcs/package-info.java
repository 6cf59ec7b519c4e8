/// Code shared by the DCS backends: Patroni's key layout and JSON formats, and an implementation of
/// the DCS interface on top of key-value operations.
@NullMarked
package io.tamada.dcs;

import org.jspecify.annotations.NullMarked;
