package io.tamada.ha.model;

import org.jspecify.annotations.Nullable;

/// The local settings that the policy depends on.
///
/// @param name the member name
/// @param apiUrl the URL of its REST API for other members
/// @param connUrl the URL of its PostgreSQL server for clients
/// @param tags the configured tags
/// @param mayInitialize whether the configuration has a `bootstrap` section
/// @param useRewind `use_pg_rewind`
/// @param removeDataOnRewindFailure whether to reinitialize after `pg_rewind` fails permanently
/// @param removeDataOnDivergedTimelines whether to reinitialize if a rewind is not possible
/// @param removeDataOnMissingWal whether to reinitialize if required WAL has been removed
/// @param cloneWithoutLeader whether a replica creation method works without a running source
/// @param proxyUrl the URL of a proxy in front of PostgreSQL; null if there is none
public record MemberSettings(
        MemberName name,
        String apiUrl,
        String connUrl,
        Tags tags,
        boolean mayInitialize,
        boolean useRewind,
        boolean removeDataOnRewindFailure,
        boolean removeDataOnDivergedTimelines,
        boolean removeDataOnMissingWal,
        boolean cloneWithoutLeader,
        @Nullable String proxyUrl) {

    /// Creates settings without a proxy.
    public MemberSettings(
            MemberName name,
            String apiUrl,
            String connUrl,
            Tags tags,
            boolean mayInitialize,
            boolean useRewind,
            boolean removeDataOnRewindFailure,
            boolean removeDataOnDivergedTimelines,
            boolean removeDataOnMissingWal,
            boolean cloneWithoutLeader) {
        this(
                name,
                apiUrl,
                connUrl,
                tags,
                mayInitialize,
                useRewind,
                removeDataOnRewindFailure,
                removeDataOnDivergedTimelines,
                removeDataOnMissingWal,
                cloneWithoutLeader,
                null);
    }

    /// Creates settings without tags that allow bootstrap and `pg_rewind`, and never remove data.
    public static MemberSettings of(MemberName name, String apiUrl, String connUrl) {
        return new MemberSettings(
                name, apiUrl, connUrl, Tags.NONE, true, true, false, false, false, false);
    }

    public MemberSettings withTags(Tags value) {
        return new MemberSettings(
                name,
                apiUrl,
                connUrl,
                value,
                mayInitialize,
                useRewind,
                removeDataOnRewindFailure,
                removeDataOnDivergedTimelines,
                removeDataOnMissingWal,
                cloneWithoutLeader,
                proxyUrl);
    }
}
