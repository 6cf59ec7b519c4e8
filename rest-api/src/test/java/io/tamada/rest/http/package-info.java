@NullMarked
package io.tamada.rest.http;

import org.jspecify.annotations.NullMarked;
