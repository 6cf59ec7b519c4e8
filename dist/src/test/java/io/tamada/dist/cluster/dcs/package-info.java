/// Clusters on each DCS, and outages of the DCS.
@NullMarked
package io.tamada.dist.cluster.dcs;

import org.jspecify.annotations.NullMarked;
