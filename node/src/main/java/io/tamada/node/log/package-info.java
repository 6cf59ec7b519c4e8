/// The journal file, log file rotation, and the removal of secrets from text.
@NullMarked
package io.tamada.node.log;

import org.jspecify.annotations.NullMarked;
