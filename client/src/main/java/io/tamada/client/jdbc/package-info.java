/// A `DataSource` that follows the primary.
@NullMarked
package io.tamada.client.jdbc;

import org.jspecify.annotations.NullMarked;
