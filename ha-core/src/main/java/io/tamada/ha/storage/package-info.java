/// Durable changes to files, also for DCS backends that store their own data.
@NullMarked
package io.tamada.ha.storage;

import org.jspecify.annotations.NullMarked;
