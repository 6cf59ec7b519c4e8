/// Real DCS and PostgreSQL server processes for tests.
@NullMarked
package io.tamada.testkit.server;

import org.jspecify.annotations.NullMarked;
