/// The routes and their handlers.
@NullMarked
package io.tamada.rest.endpoint;

import org.jspecify.annotations.NullMarked;
