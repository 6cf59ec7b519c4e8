/// The names of a host: its own, those in its certificate, and those in URLs.
@NullMarked
package io.tamada.io.host;

import org.jspecify.annotations.NullMarked;
