/// Logs in to the local server and to others, for the agent and for PostgreSQL's programs.
@NullMarked
package io.tamada.pg.login;

import org.jspecify.annotations.NullMarked;
