/// Backups, restores, and recovery from the loss of data or WAL.
@NullMarked
package io.tamada.dist.cluster.backup;

import org.jspecify.annotations.NullMarked;
