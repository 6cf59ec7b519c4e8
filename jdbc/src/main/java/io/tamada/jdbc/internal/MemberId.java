package io.tamada.jdbc.internal;

/// Identifies a member. The scope is needed because the members of a standby cluster can have the
/// same names as those of the primary cluster.
record MemberId(String scope, String name) {}
