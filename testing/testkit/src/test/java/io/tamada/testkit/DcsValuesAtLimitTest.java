package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Revision;
import io.tamada.io.tls.PemFiles;
import io.tamada.testkit.internal.AtLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DcsValuesAtLimitTest {

    /// The largest value of a key, which is that of the embedded DCS.
    private static final int VALUE_BYTES = 2 << 20;

    private static final Map<String, List<String>> TEXTS =
            Map.of(
                    "leader", List.of("%s"),
                    "initialize", List.of("%s"),
                    "failover", List.of("%s", "{\"member\":\"a\",\"scheduled_at\":\"%s\"}"),
                    "sync", List.of("{\"leader\":\"a\",\"sync_standby\":\"%s\"}"),
                    "failsafe", List.of("{\"a\":\"http://%s\"}"),
                    "status", List.of("{\"optime\":\"%s\"}"),
                    "members/a", List.of("postgres://%s", "{\"conn_url\":\"postgres://%s\"}"));

    @Test
    void works_with_the_launchers_stack_and_heap(@TempDir Path directory) throws Exception {
        AtLimit.run(DcsValuesAtLimitTest.class, directory);
    }

    public static void main(String[] arguments) throws Exception {
        AtLimit.check(
                Json.LENGTH_MAX,
                "[\"€%s\"]",
                List.of("a", "\\n", "\",\"", "\",{},\"", "\",[\"", "\",1.5,\""),
                DcsValuesAtLimitTest::parse);
        for (String key : List.of("config", "members/a", "history")) {
            AtLimit.check(
                    VALUE_BYTES,
                    key.equals("history") ? "[%s0]" : "{\"tags\":{\"a\":[%s0]}}",
                    List.of("{},", "{\"a\":{}},", "[1,2,\"a\"],", "[", "1"),
                    text -> decode(key, text));
            String most = "{\"a\":[" + "{\"a\":{}},".repeat(Input.KEY_VALUES_MAX / 2 - 2) + "0]}";
            assertThat(decode(key, most).problems()).noneMatch(text -> text.contains("limit"));
            String more = "{\"a\":[" + "0,".repeat(Input.VALUES_MAX) + "0]}";
            assertThat(decode(key, more).problems()).anyMatch(text -> text.contains("limit"));
        }
        for (var key : TEXTS.entrySet()) {
            for (String frame : key.getValue()) {
                AtLimit.check(
                        VALUE_BYTES,
                        frame,
                        List.of("1", "a,", "a.", ":", "@", " ", "/?a=b&"),
                        text -> decode(key.getKey(), text));
            }
        }
        String deepest = "[".repeat(Json.DEPTH_MAX - 1) + "]".repeat(Json.DEPTH_MAX - 1);
        assertThat(decode("config", "{\"a\":" + deepest + "}").problems()).isEmpty();
        assertThat(Json.compact(List.of(List.of(List.of(Json.parse(deepest)))))).contains(deepest);

        Path file = Path.of(arguments[0], "bundle.pem");
        AtLimit.check(
                Input.BYTES_MAX,
                "%s",
                List.of("-----BEGIN A-----", "-----END A-----", "-", "A", "DEK-Info:", "\n"),
                text -> {
                    Files.writeString(file, text);
                    assertThatThrownBy(() -> PemFiles.certificates(file))
                            .isInstanceOf(IOException.class);
                });
    }

    private static void parse(String text) {
        try {
            assertThat(Json.parse(text)).isInstanceOf(List.class);
        } catch (JsonException e) {
            assertThat(e).hasMessageStartingWith("JSON: ");
        }
    }

    private static ClusterView decode(String key, String value) {
        return ClusterCodec.decode(
                List.of(new KeyValueStore.Entry(key, value, Revision.of(1), null)));
    }
}
