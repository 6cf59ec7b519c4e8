package io.tamada.pg.archive;

import io.tamada.ha.model.Finding;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.health.ServerChecks;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.ServerSettings;
import java.util.List;
import java.util.function.Supplier;

/// The archive of a test's server, apart from its manager and with a clock of its own.
final class TestArchive {
    private TestArchive() {}

    static Archive of(TestServer server, TimeSource time) {
        return of(server.site(), time);
    }

    static Archive of(ServerParts site, TimeSource time) {
        return new Archive(
                new Background(time),
                site.instance(time),
                site.runner,
                site.logins,
                new ServerRole(),
                site.actions);
    }

    static ServerChecks checks(
            ServerParts site, Supplier<ServerSettings> settings, TimeSource time) {
        return new ServerChecks(
                new Background(time), settings, site.files, site.logins, site.sql, List::of);
    }

    /// Starts the checks that are due, and returns the findings about the archive so far.
    static List<Finding> findings(ServerChecks checks) {
        checks.maintain();
        return checks.findings().stream()
                .filter(found -> found.code().id().matches("archive_.*|foreign_timeline"))
                .toList();
    }
}
