/// How a host presents itself to the others: its name and its certificate.
@NullMarked
package io.tamada.dcs.identity;

import org.jspecify.annotations.NullMarked;
