/// Logins to PostgreSQL with the security settings that libpq would use.
@NullMarked
package io.tamada.dcs.libpq;

import org.jspecify.annotations.NullMarked;
