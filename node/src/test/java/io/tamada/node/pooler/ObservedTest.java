package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.node.pooler.Observed.Database;
import io.tamada.node.pooler.Observed.Server;
import io.tamada.node.pooler.Target.Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObservedTest {

    private static final Address OLD = new Address("pg1", 5432);
    private static final Address NEW = new Address("pg2", 5432);
    private static final IncludeFile FILE = new IncludeFile(Path.of("/p.ini"), Map.of("*", ""));

    private static Target target(Address address) {
        return new Target(
                new MemberName(address.host()),
                "postgres://" + address,
                new Incarnation(new SystemId("7000000001"), 2));
    }

    private static Observed loaded(IncludeFile file, Address address) {
        return new Observed(
                false,
                List.of(
                        new Database(
                                IncludeFile.MARKER, address, file.label(target(address)), false),
                        new Database("reports", OLD, "app", false)),
                List.of());
    }

    @Test
    void onlyTheLoadedContentCounts() {
        IncludeFile resized = new IncludeFile(FILE.path(), Map.of("*", "pool_size=5"));

        assertThat(loaded(FILE, NEW).misdirection(FILE, target(NEW))).isNull();
        assertThat(loaded(FILE, OLD).misdirection(FILE, target(NEW)))
                .contains("pg1:5432 instead of pg2:5432");
        assertThat(loaded(FILE, NEW).misdirection(resized, target(NEW))).contains("has not loaded");
        assertThat(new Observed(false, List.of(), List.of()).misdirection(FILE, target(NEW)))
                .contains("has not loaded");
    }

    @Test
    void theMarkerRecordsTheGreetingUnlessAnEarlierReleaseWroteIt() {
        Database earlier = new Database(IncludeFile.MARKER, OLD, "tamada_12345678", false);

        assertThat(loaded(FILE, OLD).recordedGreeting())
                .isNotNull()
                .isEqualTo(target(OLD).greeting());
        assertThat(new Observed(false, List.of(earlier), List.of()).recordedGreeting()).isNull();
    }

    @Test
    void onlyAListedDatabaseCanLeadElsewhere() {
        assertThat(List.of("reports", IncludeFile.MARKER, "unused"))
                .filteredOn(name -> loaded(FILE, NEW).leadsElsewhere(name, List.of(NEW)))
                .containsExactly("reports");
    }

    @Test
    void aManagedDatabaseThatTheMainFileOverridesIsADifference() {
        IncludeFile named = new IncludeFile(FILE.path(), Map.of("reports", ""));

        assertThat(loaded(named, NEW).misdirection(named, target(NEW)))
                .contains("pg1:5432 instead of");
    }

    @ParameterizedTest
    @CsvSource({
        "app, 10.0.0.2, 5432, true, false",
        "app, 10.0.0.1, 5432, true, true",
        "app, 10.0.0.2, 5433, true, true",
        "app, unix, 5432, true, true",
        "app, 10.0.0.1, 5432, false, false",
        "reports, 10.0.0.1, 5432, true, false"
    })
    void aConnectionIsJudgedByItsAddress(
            String database, String host, int port, boolean active, boolean dropped) {
        Observed observed =
                new Observed(
                        false,
                        List.of(
                                new Database("app", NEW, "app", false),
                                new Database("reports", OLD, "app", false)),
                        List.of(new Server(database, new Address(host, port), active, true)));

        assertThat(observed.busyElsewhere(NEW, InetAddress.ofLiteral("10.0.0.2")::equals))
                .isEqualTo(dropped ? List.of(database) : List.of());
    }
}
