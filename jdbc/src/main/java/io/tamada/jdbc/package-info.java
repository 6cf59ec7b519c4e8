/// A JDBC driver and a `DataSource` that follow the primary.
@NullMarked
package io.tamada.jdbc;

import org.jspecify.annotations.NullMarked;
