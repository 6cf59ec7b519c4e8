/// Promoting, leading, publishing and stepping down.
@NullMarked
package io.tamada.ha.policy.rules.leader;

import org.jspecify.annotations.NullMarked;
