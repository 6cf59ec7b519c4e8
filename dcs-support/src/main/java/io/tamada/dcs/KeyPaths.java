package io.tamada.dcs;

import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.MemberName;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The paths and names of a cluster's DCS keys, in Patroni's layout.
///
/// A key is written relative to the cluster's base path, without a leading slash: `leader`,
/// `members/a`.
public final class KeyPaths {

    /// The prefix of the member keys.
    public static final String MEMBERS = "members/";

    /// The leader position key of Patroni before 2.1.0. It is read when `status` is missing.
    public static final String LEGACY_OPTIME = "optime/leader";

    private static final Pattern CLUSTER_KEY =
            Pattern.compile(
                    "(?<scope>.+?)(/(?<group>0|[1-9][0-9]{0,8}))?/(members/[^/]+|initialize)");

    private final String base;

    private KeyPaths(String base) {
        this.base = base;
    }

    /// Returns the paths of one cluster.
    ///
    /// @param namespace for example `/service`; leading, trailing and repeated slashes are ignored
    /// @param scope the cluster name
    /// @param group the Citus group; null without Citus
    /// @throws IllegalArgumentException if the scope is blank or only slashes, because its prefix
    ///   would cover the keys of all clusters
    public static KeyPaths of(String namespace, String scope, @Nullable Integer group) {
        if (scope.replace('/', ' ').isBlank()) {
            throw new IllegalArgumentException("scope: must not be blank");
        }
        return new KeyPaths(
                normalized(namespace + "/" + scope + (group == null ? "" : "/" + group)));
    }

    /// Returns the paths of one cluster, as [#of(String, String, Integer)] does.
    public static KeyPaths of(String namespace, ClusterId cluster) {
        return of(namespace, cluster.scope(), cluster.group());
    }

    private static String normalized(String path) {
        return Arrays.stream(path.split("/"))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("/", "/", ""));
    }

    /// Returns the prefix of the keys of all clusters in a namespace: `/service/`.
    public static String prefixOf(String namespace) {
        String path = normalized(namespace);
        return path.endsWith("/") ? path : path + "/";
    }

    /// Returns the cluster that an `initialize` key or a member key belongs to. A number after the
    /// cluster's name is taken for a Citus group.
    ///
    /// @param path an absolute path
    /// @return empty for any other key, and outside the namespace
    public static Optional<ClusterId> clusterOf(String namespace, String path) {
        String prefix = prefixOf(namespace);
        Matcher key = CLUSTER_KEY.matcher(path);
        if (!path.startsWith(prefix) || !key.region(prefix.length(), path.length()).matches()) {
            return Optional.empty();
        }
        String group = key.group("group");
        return Optional.of(
                        new ClusterId(
                                key.group("scope"), group == null ? null : Integer.valueOf(group)))
                .filter(cluster -> !cluster.scope().replace('/', ' ').isBlank());
    }

    /// The base path, with a leading and without a trailing slash: `/service/demo`.
    public String base() {
        return base;
    }

    /// The prefix of all keys of the cluster: `/service/demo/`.
    public String prefix() {
        return base + "/";
    }

    /// The absolute path of a relative key.
    public String absolute(String key) {
        return prefix() + key;
    }

    /// The relative key of an absolute path; null if the path is not below the base path.
    public @Nullable String relative(String path) {
        return path.length() > prefix().length() && path.startsWith(prefix())
                ? path.substring(prefix().length())
                : null;
    }

    /// The relative key of an entry.
    ///
    /// @throws IllegalArgumentException if a member name contains a slash, because its key would
    ///   not be a direct child of `members/`
    public static String key(DcsKey key) {
        return switch (key) {
            case DcsKey.Single single -> single.name().toLowerCase(Locale.ROOT);
            case DcsKey.Member(MemberName name) -> MEMBERS + withoutSlash(name).value();
        };
    }

    /// Identifies a relative key. Returns null for an unknown key.
    public static @Nullable DcsKey parse(String key) {
        if (key.startsWith(MEMBERS)) {
            String name = key.substring(MEMBERS.length());
            return name.isBlank() || name.indexOf('/') >= 0 || name.equals(MemberName.RESERVED)
                    ? null
                    : DcsKey.member(MemberName.of(name));
        }
        for (DcsKey.Single single : DcsKey.Single.values()) {
            if (key(single).equals(key)) {
                return single;
            }
        }
        return null;
    }

    /// The wake-up hint for a change of a relative key.
    public static WakeUps.Hint hint(String key) {
        return switch (parse(key)) {
            case DcsKey.Single.LEADER -> WakeUps.Hint.LEADER;
            case DcsKey.Single.CONFIG -> WakeUps.Hint.CONFIG;
            case DcsKey.Single.FAILOVER -> WakeUps.Hint.FAILOVER;
            case DcsKey.Single.SYNC -> WakeUps.Hint.SYNC;
            case DcsKey.Single.STATUS -> WakeUps.Hint.STATUS;
            case DcsKey.Member _ -> WakeUps.Hint.MEMBERS;
            case DcsKey.Single.INITIALIZE,
                    DcsKey.Single.HISTORY,
                    DcsKey.Single.FAILSAFE,
                    DcsKey.Single.UPGRADE ->
                    WakeUps.Hint.OTHER;
            case null -> key.equals(LEGACY_OPTIME) ? WakeUps.Hint.STATUS : WakeUps.Hint.OTHER;
        };
    }

    private static MemberName withoutSlash(MemberName name) {
        if (name.value().indexOf('/') >= 0) {
            throw new IllegalArgumentException("name: '" + name + "' must not contain a slash");
        }
        return name;
    }

    @Override
    public String toString() {
        return base;
    }
}
