package io.tamada.jdbc.internal;

/// Names a member. The members of a standby cluster can have the names of those that they follow.
record MemberId(String scope, String name) {}
