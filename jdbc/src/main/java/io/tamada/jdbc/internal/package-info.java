/// The implementation, shared with `tamada-client`. Not public API.
@NullMarked
package io.tamada.jdbc.internal;

import org.jspecify.annotations.NullMarked;
