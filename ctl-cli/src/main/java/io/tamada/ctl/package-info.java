/// `tamadactl`, the command-line tool for managing a running cluster.
@NullMarked
package io.tamada.ctl;

import org.jspecify.annotations.NullMarked;
