package io.tamada.rest.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.RestartFilter;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestsTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2050-01-01T12:00+02",
                "2050-01-01T12:00:00+02:00",
                "2050-01-01 12:00:00+0200",
                "2050-01-01 10:00:00Z",
                "2050-01-01 10:00:00 UTC",
                "2050-01-01T10:00:00.000+00",
                "20500101T1000Z",
                "2050/1/1 10:00+00:00",
                " 2050-01-01 13:30 +03:30 ",
                "2050-01-01 05:00-05:00",
            })
    void timestamps_are_parsed_leniently(String text) {
        assertThat(Schedules.parse("restart", text, NOW))
                .isInstanceOfSatisfying(
                        Schedules.Result.At.class,
                        at ->
                                assertThat(at.timestamp().toInstant())
                                        .isEqualTo(Instant.parse("2050-01-01T10:00:00Z")));
    }

    @Test
    void an_invalid_schedule_or_one_without_a_time_zone_is_refused() {
        assertThat(Schedules.parse("restart", "2050-01-01 10:00", NOW))
                .isEqualTo(
                        new Schedules.Result.Refused(
                                400,
                                "Timezone information is mandatory for the scheduled restart"));
        for (Object bad :
                new Object[] {
                    "",
                    "soon",
                    "2050-13-01 10:00",
                    "2050-01-01 25:00Z",
                    "2050-01-01 10:00+99",
                    5L,
                    null
                }) {
            assertThat(Schedules.parse("restart", bad, NOW))
                    .as("%s", bad)
                    .isInstanceOfSatisfying(
                            Schedules.Result.Refused.class,
                            refused -> assertThat(refused.text()).startsWith("Unable to parse"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"role\": \"master\"} | 400 | PostgreSQL role should be either primary, standby_leader, or replica",
                "{\"role\": 5} | 400 | PostgreSQL role should be either primary, standby_leader, or replica",
                "{\"postgres_version\": \"15.x\"} | 400 | Invalid PostgreSQL version: 15.x",
                "{\"postgres_version\": \"9.6\"} | 400 | Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: 9.6",
                "{\"postgres_version\": \"15\"} | 400 | Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: 15",
                "{\"timeout\": 0} | 400 | Timeout should be a positive number of seconds",
                "{\"timeout\": \"soon\"} | 400 | Timeout should be a positive number of seconds",
                "{\"foo\": 1, \"timeout\": 0} | 400 | Unknown filter for the scheduled restart: foo",
                "{\"schedule\": \"2050-01-01 10:00\"} | 400 | Timezone information is mandatory for the scheduled restart",
                "{\"schedule\": \"2020-01-01 10:00Z\"} | 422 | Cannot schedule restart in the past",
                "{\"schedule\": 5} | 422 | Unable to parse scheduled timestamp. It should be in an unambiguous format, e.g. ISO 8601",
            })
    void invalid_restart_bodies_are_refused(String body, int status, String text) {
        assertThat(RestartRequests.parse(Json.parseObject(body), NOW))
                .isEqualTo(new RestartRequests.Parsed.Refused(status, text));
    }

    @Test
    void valid_restart_bodies_are_parsed() {
        assertThat(RestartRequests.parse(Json.parseObject("{}"), NOW))
                .isEqualTo(new RestartRequests.Parsed.Now(RestartFilter.NONE));
        assertThat(
                        RestartRequests.parse(
                                Json.parseObject(
                                        "{\"role\": \"replica\", \"postgres_version\": \"15.4\", \"timeout\": \"2min\","
                                                + " \"restart_pending\": true, \"schedule\": \"2050-01-01T12:00+02\"}"),
                                NOW))
                .isEqualTo(
                        new RestartRequests.Parsed.Later(
                                new RestartFilter(
                                        MemberRole.REPLICA, "15.4", true, Duration.ofMinutes(2)),
                                Instant.parse("2050-01-01T10:00:00Z")));
        assertThat(RestartRequests.parse(Json.parseObject("{\"restart_pending\": false}"), NOW))
                .isEqualTo(new RestartRequests.Parsed.Now(RestartFilter.NONE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | {\"leader\": \"a\"} | Failover could be performed only to a specific candidate",
                "false | {\"candidate\": \"a\"} | Switchover could be performed only from a specific leader",
                "false | {\"leader\": \"\"} | Switchover could be performed only from a specific leader",
                "true | {\"candidate\": \"a\", \"scheduled_at\": \"x\"} | Failover can't be scheduled",
                "false | {\"leader\": 5} | leader: must be the name of a member",
                "false | {\"leader\": \"a\", \"max_gap\": \"soon\"} |"
                        + " max_gap: must be an integer number of seconds, at least 1, and applies only to a switchover",
                "true | {\"candidate\": \"a\", \"max_gap\": 5} |"
                        + " max_gap: must be an integer number of seconds, at least 1, and applies only to a switchover",
            })
    void invalid_switchover_bodies_are_refused(boolean failover, String body, String text) {
        assertThat(LeaderChangeBody.parse(failover, Json.parseObject(body), NOW))
                .isEqualTo(new LeaderChangeBody.Invalid(400, text));
    }

    @Test
    void valid_switchover_bodies_are_parsed() {
        MemberName a = MemberName.of("a");
        MemberName b = MemberName.of("b");
        var at =
                new FailoverRequest.Schedule(
                        "2050-01-01T12:00:00+02:00", Instant.parse("2050-01-01T10:00:00Z"));

        assertThat(
                        request(
                                false,
                                "{'leader': 'a', 'candidate': 'b', 'scheduled_at': '2050-01-01T12:00+02'}"))
                .isEqualTo(new FailoverRequest.Switchover(a, b, at));
        assertThat(request(true, "{'leader': 'a', 'member': 'b'}"))
                .isEqualTo(new FailoverRequest.Switchover(a, b, null));
        assertThat(request(false, "{'leader': 'a', 'max_gap': '5s'}"))
                .isEqualTo(new FailoverRequest.Switchover(a, null, null, Duration.ofSeconds(5)));
    }

    private static FailoverRequest request(boolean failover, String body) {
        var parsed =
                LeaderChangeBody.parse(failover, Json.parseObject(body.replace('\'', '"')), NOW);
        return ((LeaderChangeBody.Valid) parsed).request();
    }
}
