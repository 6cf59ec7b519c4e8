/// Reads input up to a limit, changes files so that the change survives a power loss, and formats
/// sizes.
@NullMarked
package io.tamada.io.file;

import org.jspecify.annotations.NullMarked;
