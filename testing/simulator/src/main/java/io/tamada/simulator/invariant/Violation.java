package io.tamada.simulator.invariant;

/// A violation of an invariant.
///
/// @param invariant the name of the invariant
/// @param atNanos the virtual time of the violation
/// @param what a one-sentence description
public record Violation(String invariant, long atNanos, String what) {}
