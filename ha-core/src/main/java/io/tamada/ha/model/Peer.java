package io.tamada.ha.model;

/// Another member and the URL of its REST API.
public record Peer(MemberName name, String apiUrl) {}
