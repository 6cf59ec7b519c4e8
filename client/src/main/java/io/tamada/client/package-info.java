/// Operator actions as typed calls: start with [ClusterClient].
@NullMarked
package io.tamada.client;

import org.jspecify.annotations.NullMarked;
