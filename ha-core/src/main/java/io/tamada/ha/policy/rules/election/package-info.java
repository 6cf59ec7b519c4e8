/// The leader race, and what it needs to know about the other members.
@NullMarked
package io.tamada.ha.policy.rules.election;

import org.jspecify.annotations.NullMarked;
