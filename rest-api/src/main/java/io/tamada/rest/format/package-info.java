/// The documents of the API: JSON, metrics and events.
@NullMarked
package io.tamada.rest.format;

import org.jspecify.annotations.NullMarked;
