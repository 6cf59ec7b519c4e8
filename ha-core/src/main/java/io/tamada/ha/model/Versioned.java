package io.tamada.ha.model;

/// A value with its revision in the DCS.
public record Versioned<T>(T value, Revision revision) {}
