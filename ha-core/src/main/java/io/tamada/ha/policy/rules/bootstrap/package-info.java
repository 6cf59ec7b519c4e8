/// Creating a cluster, joining it, and checking that the data and the name belong to it.
@NullMarked
package io.tamada.ha.policy.rules.bootstrap;

import org.jspecify.annotations.NullMarked;
