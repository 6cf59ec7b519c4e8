/// The third layer of the policy: the rules, which alone make decisions and assign the memory.
@NullMarked
package io.tamada.ha.policy.rules;

import org.jspecify.annotations.NullMarked;
