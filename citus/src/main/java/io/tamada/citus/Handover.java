package io.tamada.citus;

import io.tamada.ha.time.Deadline;

/// An announced primary change in progress. It is an open transaction on the coordinator, and
/// queries to the group wait for it to end.
///
/// @param until the deadline after which it is rolled back, so that queries do not wait forever
record Handover(int group, Deadline until) {}
