/// The rules of a major upgrade. They call the failover rules, which do not depend on them.
@NullMarked
package io.tamada.ha.policy.rules.upgrade;

import org.jspecify.annotations.NullMarked;
