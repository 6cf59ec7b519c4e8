/// The `tamada` command: runs a node and adds the command line, logging, signal handling and
/// systemd notifications. It contains no failover logic.
@NullMarked
package io.tamada.agent;

import org.jspecify.annotations.NullMarked;
