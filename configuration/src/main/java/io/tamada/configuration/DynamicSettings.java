package io.tamada.configuration;

import static io.tamada.configuration.AgentSettings.LISTING;
import static io.tamada.configuration.AgentSettings.MAPPING;
import static io.tamada.configuration.AgentSettings.OPTIONAL_TEXT;
import static io.tamada.configuration.AgentSettings.choice;
import static io.tamada.configuration.AgentSettings.seconds;
import static io.tamada.configuration.Setting.dynamic;

import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.settings.DynamicKeys;
import java.util.List;

/// The cluster-wide settings stored in the DCS, except those in the `postgresql` section.
final class DynamicSettings {

    static final List<Setting> ALL =
            List.of(
                    dynamic(DynamicKeys.PROFILE),
                    dynamic(DynamicKeys.TTL),
                    dynamic(DynamicKeys.LOOP_WAIT),
                    dynamic(DynamicKeys.RETRY_TIMEOUT),
                    dynamic(DynamicKeys.MAXIMUM_LAG_ON_FAILOVER),
                    dynamic(DynamicKeys.MAXIMUM_LAG_ON_SYNCNODE),
                    dynamic(DynamicKeys.MAX_TIMELINES_HISTORY),
                    dynamic(DynamicKeys.PRIMARY_START_TIMEOUT),
                    dynamic(
                            "master_start_timeout",
                            seconds(0),
                            "Legacy name of `primary_start_timeout`."),
                    dynamic(DynamicKeys.PRIMARY_STOP_TIMEOUT),
                    dynamic(
                            "master_stop_timeout",
                            seconds(0),
                            "Legacy name of `primary_stop_timeout`."),
                    dynamic(DynamicKeys.PRIMARY_RACE_BACKOFF),
                    dynamic(DynamicKeys.SYNCHRONOUS_MODE),
                    dynamic(DynamicKeys.SYNCHRONOUS_MODE_STRICT),
                    dynamic(DynamicKeys.SYNCHRONOUS_NODE_COUNT),
                    dynamic(DynamicKeys.SYNCHRONOUS_STANDBY_TIMEOUT),
                    dynamic(DynamicKeys.SYNCHRONOUS_CROSS_SITE),
                    dynamic(DynamicKeys.FAILSAFE_MODE),
                    dynamic(DynamicKeys.CHECK_TIMELINE),
                    dynamic(DynamicKeys.PAUSE),
                    dynamic(
                            MemberTags.SETTING,
                            MAPPING,
                            "Tags by member name, which override those in the member's file. `tamadactl tag` and `drain` set them."),
                    dynamic(
                            "standby_cluster",
                            MAPPING,
                            "Makes this cluster a standby cluster that replicates from a remote primary."),
                    dynamic(
                            "standby_cluster.host",
                            OPTIONAL_TEXT,
                            "Host of the remote primary, or a comma-separated list of hosts."),
                    dynamic(
                            "standby_cluster.port",
                            new ValueType.Ports(),
                            "Port of the remote primary, or a comma-separated list with one port for each host."),
                    dynamic(
                            "standby_cluster.application_name",
                            OPTIONAL_TEXT,
                            "The `application_name` with which the standby leader streams from the remote primary. Default: its member name."),
                    dynamic(
                            "standby_cluster.primary_slot_name",
                            OPTIONAL_TEXT,
                            "Replication slot to use on the remote primary."),
                    dynamic(
                            "standby_cluster.create_replica_methods",
                            LISTING,
                            "Methods used to clone the standby leader from the remote primary."),
                    dynamic(
                            "standby_cluster.restore_command",
                            OPTIONAL_TEXT,
                            "Command that restores WAL from the remote primary's archive."),
                    dynamic(
                            "standby_cluster.archive_cleanup_command",
                            OPTIONAL_TEXT,
                            "Command that removes WAL that is no longer needed from the archive."),
                    dynamic(
                            "standby_cluster.recovery_min_apply_delay",
                            OPTIONAL_TEXT,
                            "Delay before the standby leader applies WAL."),
                    dynamic(
                            "standby_cluster.handover_from",
                            OPTIONAL_TEXT,
                            "Set by the primary that is demoted, until the other site has its last WAL. No member is rewound while it is set."),
                    dynamic(DynamicKeys.ARCHIVED_TIMELINE),
                    dynamic(DynamicKeys.MEMBER_SLOTS_TTL),
                    dynamic(DynamicKeys.MANAGE_SYNCHRONIZED_STANDBY_SLOTS),
                    dynamic("slots", MAPPING, "Permanent replication slots, by name."),
                    dynamic("permanent_slots", MAPPING, "Legacy name of `slots`."),
                    dynamic("permanent_replication_slots", MAPPING, "Legacy name of `slots`."),
                    dynamic(
                            "ignore_slots",
                            LISTING,
                            "Replication slots that the agent does not manage or drop."),
                    dynamic(DynamicKeys.CITUS_RETIRED),
                    dynamic(
                            "chaos",
                            choice("allowed"),
                            "Marks a test cluster: allows `tamadactl chaos` to inject faults."));

    private DynamicSettings() {}
}
