/// Which standbys should be synchronous, and the safe steps toward them.
@NullMarked
package io.tamada.ha.policy.questions.sync;

import org.jspecify.annotations.NullMarked;
