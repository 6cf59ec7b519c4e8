/// Who may lead next, and which timelines belong to the cluster.
@NullMarked
package io.tamada.ha.policy.questions.election;

import org.jspecify.annotations.NullMarked;
