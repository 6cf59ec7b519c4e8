/// Authentication and authorization of requests.
@NullMarked
package io.tamada.rest.auth;

import org.jspecify.annotations.NullMarked;
