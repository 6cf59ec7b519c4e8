/// The operations behind the client, shared with `tamadactl`. Not part of the API.
@NullMarked
package io.tamada.client.internal;

import org.jspecify.annotations.NullMarked;
