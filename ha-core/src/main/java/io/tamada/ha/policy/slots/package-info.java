/// Replication slots.
@NullMarked
package io.tamada.ha.policy.slots;

import org.jspecify.annotations.NullMarked;
