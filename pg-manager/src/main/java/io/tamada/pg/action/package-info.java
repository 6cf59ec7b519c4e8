/// Lists and performs the agent's destructive actions: every drop, kill and deletion.
@NullMarked
package io.tamada.pg.action;

import org.jspecify.annotations.NullMarked;
