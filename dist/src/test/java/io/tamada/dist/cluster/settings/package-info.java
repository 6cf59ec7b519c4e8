/// Each setting of a member's file, given a wrong value.
@NullMarked
package io.tamada.dist.cluster.settings;

import org.jspecify.annotations.NullMarked;
