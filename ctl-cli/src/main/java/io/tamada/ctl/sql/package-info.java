/// SQL statements on a single member.
@NullMarked
package io.tamada.ctl.sql;

import org.jspecify.annotations.NullMarked;
