/// Tests that run whole clusters from the unpacked distribution: several agents, real PostgreSQL
/// servers, and the proxies and poolers in front of them.
@NullMarked
package io.tamada.dist.cluster;

import org.jspecify.annotations.NullMarked;
