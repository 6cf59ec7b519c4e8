/// Following the leader and receiving its WAL.
@NullMarked
package io.tamada.ha.policy.standby;

import org.jspecify.annotations.NullMarked;
