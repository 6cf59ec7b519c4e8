/// What is wrong with the local server, its data or its storage.
@NullMarked
package io.tamada.ha.policy.questions.recovery;

import org.jspecify.annotations.NullMarked;
