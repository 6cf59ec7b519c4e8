/// How the agent keeps what it manages in the wanted state: compare, order, read back, retry, and
/// report a difference that lasts.
@NullMarked
package io.tamada.ha.reconcile;

import org.jspecify.annotations.NullMarked;
