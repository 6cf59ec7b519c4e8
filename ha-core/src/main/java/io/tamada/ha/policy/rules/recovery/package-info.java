/// A server that is down, hung or diverged, and faulty storage.
@NullMarked
package io.tamada.ha.policy.rules.recovery;

import org.jspecify.annotations.NullMarked;
