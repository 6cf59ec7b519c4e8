/// The first layer of the policy: the immutable records of its memory. Their update methods take an
/// observation and return the next record.
@NullMarked
package io.tamada.ha.policy.state;

import org.jspecify.annotations.NullMarked;
