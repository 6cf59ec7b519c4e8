/// What every member does: operators' requests, pauses, tasks, waits and routine work.
@NullMarked
package io.tamada.ha.policy.rules.agent;

import org.jspecify.annotations.NullMarked;
