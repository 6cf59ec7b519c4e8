/// Members and clients inside a Java application.
@NullMarked
package io.tamada.dist.cluster.library;

import org.jspecify.annotations.NullMarked;
