/// Fixtures for tests of DCS backends, PostgreSQL control and whole clusters. They are
/// deterministic: a class starts no thread and reads no real clock unless its name indicates it.
@NullMarked
package io.tamada.testkit;

import org.jspecify.annotations.NullMarked;
