/// Which replication slots should exist.
@NullMarked
package io.tamada.ha.policy.questions.slots;

import org.jspecify.annotations.NullMarked;
