package io.tamada.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceRegistrationTest {

    private static final String RUNNING =
            "{\"state\":\"running\",\"role\":\"primary\",\"conn_url\":\"postgres://h/p\",\"api_url\":\"http://h:8008/patroni\"}";

    private static final String LISTED =
            """
            {"demo/a": {"ID": "demo/a", "Service": "demo", "Address": "h", "Port": 5432, "Tags": [], "Meta": {}}}\
            """;

    private final ManualTime time = new ManualTime();
    private volatile boolean refuses;
    private volatile boolean registered;

    private AgentDouble.Reply answer(String path) {
        if (path.startsWith("/v1/agent/services")) {
            return new AgentDouble.Reply("200 OK", registered ? LISTED : "{}");
        }
        if (refuses) {
            return new AgentDouble.Reply("403 Forbidden", "Permission denied");
        }
        registered = path.equals("/v1/agent/service/register");
        return new AgentDouble.Reply("200 OK", "");
    }

    @Test
    @Tag("slow")
    void a_failed_or_lost_registration_is_repeated_without_a_status_change() throws Exception {
        ServiceEntry.Template template =
                new ServiceEntry.Template(
                        "demo",
                        "a",
                        new ConsulSettings.Service(true, List.of(), "5s", null),
                        Duration.ofMillis(100));
        try (AgentDouble agent = new AgentDouble(this::answer);
                ConsulAgent http = agent.client();
                ServiceRegistration service = new ServiceRegistration(http, template, null, time)) {
            refuses = true;
            service.recordWrite("members/a", RUNNING);
            await(
                    "the error is reported",
                    () -> service.problems().toString().contains("Permission denied"));

            refuses = false;
            await("it is tried again", () -> service.problems().isEmpty());
            assertThat(registered).isTrue();

            registered = false;
            await("a lost service is registered again", () -> registered);

            service.recordWrite("members/a", null);
            await("it is deregistered", () -> !registered);
        }
    }

    /// The Consul agent would go on with the previous token, which is about to be revoked.
    @Test
    void a_new_token_registers_the_service_again() throws Exception {
        ConsulSettings.Service settings = new ConsulSettings.Service(true, List.of(), "5s", null);
        ServiceEntry.Template template =
                new ServiceEntry.Template("demo", "a", settings, Duration.ofHours(1));
        AtomicInteger registrations = new AtomicInteger();
        try (AgentDouble agent =
                        new AgentDouble(path -> {
                            if (path.equals("/v1/agent/service/register")) {
                                registrations.incrementAndGet();
                            }
                            return answer(path);
                        });
                ConsulAgent http = agent.client();
                ServiceRegistration service =
                        new ServiceRegistration(http, template, "old", time)) {
            service.recordWrite("members/a", RUNNING);
            await("it is registered", () -> registrations.get() == 1);

            service.reload(settings, "new");

            await("it is registered again", () -> registrations.get() == 2);
        }
    }

    @Test
    void a_service_that_was_never_managed_is_left_alone() throws Exception {
        ConsulSettings.Service off = new ConsulSettings.Service(false, List.of(), "5s", null);
        ServiceEntry.Template template =
                new ServiceEntry.Template("demo", "a", off, Duration.ofHours(1));
        registered = true;
        try (AgentDouble agent = new AgentDouble(this::answer);
                ConsulAgent http = agent.client();
                ServiceRegistration service = new ServiceRegistration(http, template, null, time)) {
            service.recordWrite("members/a", RUNNING);
            service.reload(off, "new");
            service.recordWrite("members/a", null);
        }
        assertThat(registered).isTrue();
    }

    private void await(String what, BooleanSupplier condition) {
        Eventually.await(
                what,
                () -> {
                    time.advance(Duration.ofMillis(200));
                    return condition.getAsBoolean();
                });
    }
}
