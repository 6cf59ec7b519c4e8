/// The Raft log on disk: crash-safe segment files.
@NullMarked
package io.tamada.dcs.raft.log;

import org.jspecify.annotations.NullMarked;
