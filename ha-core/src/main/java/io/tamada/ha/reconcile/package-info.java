/// Keeps managed objects in the wanted state: compares, corrects, reads back, retries, and reports
/// a difference that persists.
@NullMarked
package io.tamada.ha.reconcile;

import org.jspecify.annotations.NullMarked;
