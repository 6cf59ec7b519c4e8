/// The right to accept writes: the leader lease, failsafe consent and an unreachable DCS.
@NullMarked
package io.tamada.ha.policy.lease;

import org.jspecify.annotations.NullMarked;
