/// Logins to PostgreSQL with the settings that libpq would use: TLS, authentication and time zone.
@NullMarked
package io.tamada.io.libpq;

import org.jspecify.annotations.NullMarked;
