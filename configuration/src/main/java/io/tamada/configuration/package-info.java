/// Configuration parsing and validation. Both, and the environment variable names, are derived from
/// one catalogue of settings.
@NullMarked
package io.tamada.configuration;

import org.jspecify.annotations.NullMarked;
