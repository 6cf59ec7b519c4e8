/// Following the leader and receiving its WAL.
@NullMarked
package io.tamada.ha.policy.rules.standby;

import org.jspecify.annotations.NullMarked;
