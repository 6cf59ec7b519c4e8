/// Fault injection for test clusters. Not part of the API.
@NullMarked
package io.tamada.ctl.chaos;

import org.jspecify.annotations.NullMarked;
