/// The journal file, log file rotation, and redaction of secrets.
@NullMarked
package io.tamada.node.log;

import org.jspecify.annotations.NullMarked;
