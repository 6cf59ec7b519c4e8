/// The second layer of the policy: pure functions of an observation and the memory. They neither
/// decide nor change the memory.
@NullMarked
package io.tamada.ha.policy.questions;

import org.jspecify.annotations.NullMarked;
