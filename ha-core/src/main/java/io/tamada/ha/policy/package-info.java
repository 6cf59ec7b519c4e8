/// The failover policy: a pure function from an observation to an action.
@NullMarked
package io.tamada.ha.policy;

import org.jspecify.annotations.NullMarked;
