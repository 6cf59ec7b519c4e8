/// The REST API: [RestServer] serves it, and [HttpPeerClient] calls it on other members.
@NullMarked
package io.tamada.rest;

import org.jspecify.annotations.NullMarked;
