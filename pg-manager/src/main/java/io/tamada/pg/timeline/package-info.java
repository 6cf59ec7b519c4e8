/// Timelines of the local data: the identity of each promotion, history files and the recovery
/// target.
@NullMarked
package io.tamada.pg.timeline;

import org.jspecify.annotations.NullMarked;
