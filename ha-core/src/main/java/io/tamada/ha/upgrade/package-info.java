/// The record, the local state and the commands of a major upgrade. Not part of the public API.
@NullMarked
package io.tamada.ha.upgrade;

import org.jspecify.annotations.NullMarked;
