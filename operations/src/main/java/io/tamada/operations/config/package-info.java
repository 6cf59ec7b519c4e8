/// Merges and judges a change of the dynamic configuration, for the client and for the REST API.
/// Has no side effects.
@NullMarked
package io.tamada.operations.config;

import org.jspecify.annotations.NullMarked;
