/// Trouble with a member's host: volumes, signals and missing facilities.
@NullMarked
package io.tamada.dist.cluster.host;

import org.jspecify.annotations.NullMarked;
