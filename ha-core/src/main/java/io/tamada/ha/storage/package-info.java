/// Durable changes to files, for all modules. Not part of the public API.
@NullMarked
package io.tamada.ha.storage;

import org.jspecify.annotations.NullMarked;
