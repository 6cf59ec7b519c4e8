/// Synchronous and quorum replication.
@NullMarked
package io.tamada.ha.policy.sync;

import org.jspecify.annotations.NullMarked;
