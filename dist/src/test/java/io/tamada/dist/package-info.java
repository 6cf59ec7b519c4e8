/// Tests of the project as a whole: the list of modules, their dependencies and services, and the
/// conventions for source files.
@NullMarked
package io.tamada.dist;

import org.jspecify.annotations.NullMarked;
