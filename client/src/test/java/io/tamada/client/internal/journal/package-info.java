@NullMarked
package io.tamada.client.internal.journal;

import org.jspecify.annotations.NullMarked;
