/// Rules for every member: operator requests, background tasks, routine work and agent shutdown.
@NullMarked
package io.tamada.ha.policy.rules.agent;

import org.jspecify.annotations.NullMarked;
