/// The right to accept writes: the leader lease, failsafe consent and an unreachable DCS.
@NullMarked
package io.tamada.ha.policy.rules.lease;

import org.jspecify.annotations.NullMarked;
