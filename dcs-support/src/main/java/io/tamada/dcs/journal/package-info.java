/// Reads the members' journals, and explains changes of the leader from them. Has no side effects.
@NullMarked
package io.tamada.dcs.journal;

import org.jspecify.annotations.NullMarked;
