package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.Findings;
import io.tamada.configuration.YamlReader;
import io.tamada.ha.model.ConfigDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverriddenSettingsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                          | {pg_hba: [a]}                      | {pg_hba: [b]}                       | postgresql.pg_hba
                    {pg_hba: [a]}               | {}                                 | {pg_hba: [b]}                       | postgresql.pg_hba
                    {pg_hba: [a]}               | {pg_hba: [a], use_slots: true}     | {pg_hba: [b]}                       | ''
                    {}                          | {pg_hba: [a]}                      | {pg_hba: [a]}                       | ''
                    {}                          | {pg_hba: [a]}                      | {pg_hba_replica: [b]}               | postgresql.pg_hba in the role replica
                    {}                          | {use_pg_rewind: true}              | {use_pg_rewind: false}              | postgresql.use_pg_rewind
                    {}                          | {recovery_conf: {a: 1}}            | {recovery_conf: {b: 1}}             | postgresql.recovery_conf
                    {}                          | {parameters: {work_mem: 1, a: 1}}  | {parameters: {Work_Mem: 2}}         | postgresql.parameters.work_mem
                    {}                          | {parameters: {work_mem: 1}}        | {parameters_primary: {work_mem: 2}} | postgresql.parameters.work_mem in the role primary
                    {}                          | {parameters_primary: {a: 1}}       | {parameters_primary: {b: 2}}        | postgresql.parameters_primary.a
                    {}                          | {parameters: {max_connections: 1}} | {parameters: {max_connections: 2}}  | ''
                    {parameters: {work_mem: 1}} | {}                                 | {parameters: {a: 2}}                | ''
                    """)
    void a_changed_setting_is_named_if_it_will_not_have_its_new_value(
            String before, String after, String local, String expected) {
        assertThat(String.join(", ", OverriddenSettings.of(yaml(before), yaml(after), yaml(local))))
                .isEqualTo(expected);
    }

    private static ConfigDocument yaml(String text) {
        return YamlReader.mapping("test", text, new Findings()).document();
    }
}
