/// Tries the requests and logins that a failover needs, for the verdict.
@NullMarked
package io.tamada.node.rehearsal;

import org.jspecify.annotations.NullMarked;
