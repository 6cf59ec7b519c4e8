/// Reads and summarizes the decision journals of members. Not part of the API.
@NullMarked
package io.tamada.client.internal.journal;

import org.jspecify.annotations.NullMarked;
