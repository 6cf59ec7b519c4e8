/// Who may send which request.
@NullMarked
package io.tamada.rest.auth;

import org.jspecify.annotations.NullMarked;
