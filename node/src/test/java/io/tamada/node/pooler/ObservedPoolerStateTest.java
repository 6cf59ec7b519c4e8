package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.node.pooler.ObservedPoolerState.Database;
import io.tamada.node.pooler.ObservedPoolerState.Server;
import io.tamada.node.pooler.PoolerTarget.Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObservedPoolerStateTest {

    private static final Address OLD = new Address("pg1", 5432);
    private static final Address NEW = new Address("pg2", 5432);
    private static final IncludeFile FILE = new IncludeFile(Path.of("/p.ini"), Map.of("*", ""));

    private static PoolerTarget target(Address address) {
        return new PoolerTarget(
                new MemberName(address.host()),
                "postgres://" + address,
                new Incarnation(new SystemId("7000000001"), 2));
    }

    private static ObservedPoolerState loaded(IncludeFile file, Address address) {
        return new ObservedPoolerState(
                false,
                List.of(
                        new Database(
                                IncludeFile.MARKER,
                                address,
                                file.markerDbname(target(address)),
                                false),
                        new Database("reports", OLD, "app", false)),
                List.of());
    }

    @Test
    void the_include_file_takes_effect_only_once_it_is_loaded() {
        IncludeFile resized = new IncludeFile(FILE.path(), Map.of("*", "pool_size=5"));

        assertThat(loaded(FILE, NEW).misdirection(FILE, target(NEW))).isNull();
        assertThat(loaded(FILE, OLD).misdirection(FILE, target(NEW)))
                .contains("pg1:5432 instead of pg2:5432");
        assertThat(loaded(FILE, NEW).misdirection(resized, target(NEW))).contains("has not loaded");
        assertThat(
                        new ObservedPoolerState(false, List.of(), List.of())
                                .misdirection(FILE, target(NEW)))
                .contains("has not loaded");
    }

    @Test
    void the_marker_records_the_server_unless_an_earlier_release_wrote_it() {
        Database earlier = new Database(IncludeFile.MARKER, OLD, "tamada_12345678", false);

        assertThat(loaded(FILE, OLD).recordedParameters())
                .isNotNull()
                .isEqualTo(target(OLD).serverParameters());
        assertThat(new ObservedPoolerState(false, List.of(earlier), List.of()).recordedParameters())
                .isNull();
    }

    @Test
    void only_a_listed_database_can_have_another_address() {
        assertThat(List.of("reports", IncludeFile.MARKER, "unused"))
                .filteredOn(name -> loaded(FILE, NEW).hasOtherAddress(name, List.of(NEW)))
                .containsExactly("reports");
    }

    @Test
    void a_managed_database_that_the_main_file_overrides_is_a_difference() {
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
    void a_connection_is_judged_by_its_address(
            String database, String host, int port, boolean active, boolean dropped) {
        ObservedPoolerState observed =
                new ObservedPoolerState(
                        false,
                        List.of(
                                new Database("app", NEW, "app", false),
                                new Database("reports", OLD, "app", false)),
                        List.of(new Server(database, new Address(host, port), active, true)));

        assertThat(observed.busyOnOtherServer(NEW, InetAddress.ofLiteral("10.0.0.2")::equals))
                .isEqualTo(dropped ? List.of(database) : List.of());
    }
}
