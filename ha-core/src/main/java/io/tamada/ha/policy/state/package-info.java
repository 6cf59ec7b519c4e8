/// The first layer of the policy: the records of its memory. A transition takes what was observed,
/// and returns the next record.
@NullMarked
package io.tamada.ha.policy.state;

import org.jspecify.annotations.NullMarked;
