/// The second layer of the policy: pure functions that answer questions about an observation and
/// the memory. They make no decisions and do not change the memory.
@NullMarked
package io.tamada.ha.policy.questions;

import org.jspecify.annotations.NullMarked;
