/// Fault injection for test clusters. Not part of the API.
@NullMarked
package io.tamada.client.internal.chaos;

import org.jspecify.annotations.NullMarked;
