@NullMarked
package io.tamada.testkit.cluster;

import org.jspecify.annotations.NullMarked;
