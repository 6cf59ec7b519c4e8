/// A DCS embedded in the agents, which needs no external service.
///
/// [RaftProvider] opens it from the `raft` section. [VoterMain] runs a voting node without
/// PostgreSQL.
@NullMarked
package io.tamada.dcs.raft;

import org.jspecify.annotations.NullMarked;
