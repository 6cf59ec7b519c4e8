/// A typed API for cluster administration. Start with [ClusterClient].
@NullMarked
package io.tamada.client;

import org.jspecify.annotations.NullMarked;
