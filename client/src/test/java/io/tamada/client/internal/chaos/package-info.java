@NullMarked
package io.tamada.client.internal.chaos;

import org.jspecify.annotations.NullMarked;
