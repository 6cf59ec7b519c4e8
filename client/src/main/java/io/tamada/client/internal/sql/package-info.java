/// SQL statements on a single member. Not part of the API.
@NullMarked
package io.tamada.client.internal.sql;

import org.jspecify.annotations.NullMarked;
