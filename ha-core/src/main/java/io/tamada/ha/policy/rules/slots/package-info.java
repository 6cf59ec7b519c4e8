/// Replication slots.
@NullMarked
package io.tamada.ha.policy.rules.slots;

import org.jspecify.annotations.NullMarked;
