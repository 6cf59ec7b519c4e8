/// The third layer of the policy: the rules. Only they make decisions and change the memory.
@NullMarked
package io.tamada.ha.policy.rules;

import org.jspecify.annotations.NullMarked;
