/// Changes to the dynamic configuration. Not part of the API.
@NullMarked
package io.tamada.client.internal.config;

import org.jspecify.annotations.NullMarked;
