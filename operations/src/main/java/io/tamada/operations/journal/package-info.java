/// The JSON form of the members' journals, and the explanation of a change of the leader from them.
/// Has no side effects.
@NullMarked
package io.tamada.operations.journal;

import org.jspecify.annotations.NullMarked;
