/// Synchronous and quorum replication.
@NullMarked
package io.tamada.ha.policy.rules.sync;

import org.jspecify.annotations.NullMarked;
