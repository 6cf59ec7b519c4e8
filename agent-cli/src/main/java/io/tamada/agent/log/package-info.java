/// The agent's log. Lines have Patroni's format and pass through a bounded queue to stderr or a
/// rotating file.
@NullMarked
package io.tamada.agent.log;

import org.jspecify.annotations.NullMarked;
