/// Response formats: JSON documents, metrics and events.
@NullMarked
package io.tamada.rest.format;

import org.jspecify.annotations.NullMarked;
