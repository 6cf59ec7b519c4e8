/// The operator's side of a major upgrade. The agents carry it out.
@NullMarked
package io.tamada.client.internal.upgrade;

import org.jspecify.annotations.NullMarked;
