package io.tamada.dcs.peer;

/// The names of the observations in a status document that other members read.
public final class MemberObservations {
    /// An opaque text that changes with the server's access rules and the members' roles.
    public static final String ACCESS_VERSION = "access_version";

    /// When the agent last loaded its configuration.
    public static final String CONFIGURED_AT = "configured_at";

    /// The member's [Rehearsal]s, by the other member's name and the route.
    public static final String REHEARSALS = "rehearsals";

    /// How long a standby would need to replay its backlog.
    public static final String REPLAY_SECONDS = "replay_seconds";

    /// The least such time in the last 30 s.
    public static final String LASTING_REPLAY_SECONDS = "lasting_replay_seconds";

    /// The standbys of a primary that lack WAL and acknowledge nothing.
    public static final String STALLED_STANDBYS = "stalled_standbys";

    /// The names of the settings that are meant only for the time of a change.
    public static final String TRANSITIONAL_SETTINGS = "transitional_settings";

    /// Whether the running server archives WAL as a primary, or would.
    public static final String ARCHIVES = "archives";

    /// The same for the offer of TLS to clients.
    public static final String OFFERS_TLS = "offers_tls";

    private MemberObservations() {}
}
