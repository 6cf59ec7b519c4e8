@NullMarked
package io.tamada.client.internal;

import org.jspecify.annotations.NullMarked;
