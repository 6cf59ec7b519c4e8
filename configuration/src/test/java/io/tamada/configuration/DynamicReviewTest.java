package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The findings about a change of the dynamic configuration, before any member has seen it.
class DynamicReviewTest {

    private static ConfigDocument yaml(String text) {
        return YamlReader.mapping("test", text, new Findings()).document();
    }

    @Test
    void typos_and_invalid_values_are_problems_and_other_keys_are_notes() {
        DynamicReview review =
                DynamicReview.of(
                        yaml(
                                "{synchronus_mode: true, ttl: soon, my_tool: 1, postgresql: {use_pg_rewnid: true, listen: x, parameters: {max_connections: many, anything: 1}}}"));

        assertThat(review.problems())
                .hasSize(4)
                .contains(
                        "synchronus_mode: unknown key; did you mean 'synchronous_mode'?",
                        "postgresql.use_pg_rewnid: unknown key; did you mean 'use_pg_rewind'?")
                .anyMatch(text -> text.startsWith("ttl: "))
                .anyMatch(text -> text.startsWith("postgresql.parameters.max_connections: 'many'"));
        assertThat(review.notes())
                .containsExactlyInAnyOrder(
                        "my_tool: unknown key, ignored",
                        "postgresql.listen: has no effect here; move it to each member's local configuration: postgresql.listen");
    }

    @Test
    void every_stored_key_without_effect_is_named() {
        ConfigDocument stored =
                yaml(
                        """
                        ttl: soon
                        of_a_later_release: 1
                        standby_cluster: {host: h, sslmode: require}
                        slots: {a: {type: physical, failover: true}, b: null}
                        ignore_slots: [{name: c, prefix: d}]
                        postgresql:
                          pg_other: [x]
                          listed_locally: {command: x}
                          parameters: {my.extension: 1}
                        """);

        assertThat(DynamicReview.ignoredKeys(stored))
                .map(text -> text.substring(0, text.indexOf(": unknown key")))
                .containsExactlyInAnyOrder(
                        "of_a_later_release",
                        "standby_cluster.sslmode",
                        "slots.a.failover",
                        "ignore_slots.prefix",
                        "postgresql.pg_other");
    }

    @Test
    void a_usual_configuration_and_an_old_mistake_give_no_finding() {
        ConfigDocument usual =
                yaml(
                        """
                        ttl: 30
                        pause: true
                        slots: {a: {type: logical, database: d, plugin: p}}
                        ignore_slots: [{name: b}]
                        standby_cluster: {host: h, port: 5432, create_replica_methods: [wal_g]}
                        postgresql:
                          use_slots: true
                          pg_hba: [host all all all md5]
                          recovery_conf: {restore_command: x}
                          parameters: {wal_level: logical, hot_standby: "on", wal_keep_size: 1GB}
                          parameters_primary: {work_mem: 1MB}
                          wal_g: {command: x}
                        """);
        DynamicReview nothing = new DynamicReview(List.of(), List.of());

        assertThat(DynamicReview.of(usual)).isEqualTo(nothing);
        assertThat(DynamicReview.ofChange(yaml("loop_wiat: 1"), yaml("{loop_wiat: 1, ttl: 40}")))
                .isEqualTo(nothing);
    }

    @Test
    void a_difference_shows_no_secret() {
        ConfigDocument before = yaml("{ttl: 30, postgresql: {pg_hba: [a, b], pg_ident: [a, b]}}");
        ConfigDocument after =
                yaml(
                        """
                        tool: {api_token: hidden}
                        postgresql:
                          pg_ident: [b, a]
                          pg_hba: [a, host all all all ldap ldapbindpasswd="hidden too" ldapport=1]
                          parameters:
                            password_encryption: md5
                            archive_command: AWS_SECRET_ACCESS_KEY=hidden push --password hidden s3://me:hidden@host/x
                        """);

        assertThat(ConfigDifference.between(before, after))
                .containsExactly(
                        "postgresql.parameters.archive_command: (not set) -> AWS_SECRET_ACCESS_KEY=****** push --password ****** s3://me:******@host/x",
                        "postgresql.parameters.password_encryption: (not set) -> md5",
                        "postgresql.pg_hba: - b",
                        "postgresql.pg_hba: + host all all all ldap ldapbindpasswd=****** ldapport=1",
                        "postgresql.pg_ident: reordered",
                        "tool.api_token: (not set) -> ******",
                        "ttl: 30 -> (not set)");
    }

    @Test
    void every_setting_refuses_a_value_of_the_wrong_type() {
        assertThat(DynamicSettings.ALL)
                .allSatisfy(setting -> {
                    ConfigDocument wrong =
                            ConfigDocument.EMPTY.with(setting.name(), List.of(List.of(1)));
                    assertThat(DynamicReview.of(wrong).problems())
                            .as(setting.name())
                            .singleElement()
                            .asString()
                            .startsWith(setting.name());
                });
    }

    @Test
    void a_value_that_would_be_ignored_is_a_problem_unless_it_is_empty() {
        assertThat(
                        List.of(
                                "ignore_slots: x",
                                "ignore_slots: {name: x}",
                                "ignore_slots: [{type: logicl}]",
                                "slots: x",
                                "slots: {a: {cluster_type: main}}",
                                "standby_cluster: x",
                                "standby_cluster: {port: x}",
                                "standby_cluster: {create_replica_methods: x}",
                                "archived_timeline: x",
                                "manage_synchronized_standby_slots: x",
                                "chaos: x",
                                "postgresql: x",
                                "postgresql: {parameters: x}"))
                .allSatisfy(text ->
                        assertThat(DynamicReview.of(yaml(text)).problems()).as(text).hasSize(1));
        String unused =
                "{slots: [], ignore_slots: '', standby_cluster: {host: '', port: 0}, synchronous_mode: 1}";
        assertThat(DynamicReview.of(yaml(unused)).problems()).isEmpty();
    }

    @Test
    void a_first_configuration_that_no_member_could_read_fails_validation() {
        Findings findings = new Findings();
        String text = "bootstrap: {dcs: {own: [" + "1,".repeat(70_000) + "1]}}";

        new CrossChecks(
                        new Catalogue(Map.of()),
                        YamlReader.mapping("test", text, findings),
                        findings)
                .check();

        assertThat(findings.all())
                .filteredOn(finding -> finding.path().equals("bootstrap.dcs"))
                .extracting(Diagnostic::severity)
                .containsExactly(Diagnostic.Severity.INVALID);
    }

    @Test
    void values_that_patroni_accepts_are_not_problems() {
        assertThat(
                        List.of(
                                "{slots: null, ignore_slots: null, standby_cluster: null}",
                                "{slots: {}, ignore_slots: [], standby_cluster: {}}",
                                "slots: {a: null, b: {}, c: {type: physical, cluster_type: ''}}",
                                "ignore_slots: [{}, {name: 1}, {name: x, type: '', plugin: null}]",
                                "standby_cluster: {host: a, port: '5432', primary_slot_name: 1}",
                                "standby_cluster: {host: 'a,b', recovery_min_apply_delay: 3600}",
                                "standby_cluster: {host: a, port: '', create_replica_methods: null}",
                                "{ttl: '30', loop_wait: 10.0, retry_timeout: '10'}",
                                "{maximum_lag_on_failover: '1048576', maximum_lag_on_syncnode: -1}",
                                "{primary_start_timeout: 300, master_start_timeout: '300'}",
                                "{primary_stop_timeout: 0, master_stop_timeout: -1}",
                                "{member_slots_ttl: 30min, max_timelines_history: '0'}",
                                "{synchronous_mode: 'True', synchronous_node_count: '2'}",
                                "{synchronous_mode: QUORUM, synchronous_mode_strict: 'on'}",
                                "{failsafe_mode: 'yes', check_timeline: 1, pause: 'false'}"))
                .allSatisfy(text ->
                        assertThat(DynamicReview.of(yaml(text)).problems()).as(text).isEmpty());
    }
}
