/// The documents, headers and error codes that members and clients exchange over the REST API.
@NullMarked
package io.tamada.operations.protocol;

import org.jspecify.annotations.NullMarked;
