/// Authentication and TLS.
@NullMarked
package io.tamada.dist.cluster.login;

import org.jspecify.annotations.NullMarked;
