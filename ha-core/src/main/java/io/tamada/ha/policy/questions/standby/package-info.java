/// Where a standby gets its WAL, and whether its data can be trusted.
@NullMarked
package io.tamada.ha.policy.questions.standby;

import org.jspecify.annotations.NullMarked;
