/// The rules of a major upgrade. They use the failover rules, which do not know them.
@NullMarked
package io.tamada.ha.policy.rules.upgrade;

import org.jspecify.annotations.NullMarked;
