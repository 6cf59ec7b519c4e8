/// The Raft transport: authenticated, encrypted frames of limited size over TCP, and the consensus
/// library's RPCs on top of them.
@NullMarked
package io.tamada.dcs.raft.wire;

import org.jspecify.annotations.NullMarked;
