/// The checks of a failover candidate, which the policy and the verdict share.
@NullMarked
package io.tamada.ha.health.internal;

import org.jspecify.annotations.NullMarked;
