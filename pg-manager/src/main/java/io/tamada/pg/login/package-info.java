/// Tries a member's logins, without effect.
@NullMarked
package io.tamada.pg.login;

import org.jspecify.annotations.NullMarked;
