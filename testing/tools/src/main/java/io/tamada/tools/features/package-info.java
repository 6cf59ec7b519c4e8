/// The table of `dev/benchmark --features`: how long each feature takes through each interface.
@NullMarked
package io.tamada.tools.features;

import org.jspecify.annotations.NullMarked;
