package io.tamada.pg.archive;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerRole;

/// The archive of a test's server, apart from its manager and with a clock of its own.
final class TestArchive {
    private TestArchive() {}

    static Archive of(TestServer server, TimeSource time) {
        return of(server.site(), time);
    }

    static Archive of(ServerParts site, TimeSource time) {
        return new Archive(
                new Background(time),
                instance(site, time),
                site.runner,
                site.logins,
                new ServerRole(),
                site.actions);
    }

    private static PgInstance instance(ServerParts site, TimeSource time) {
        return new PgInstance(
                () -> site.settings, () -> ClusterSettings.DEFAULT, time, site.runner);
    }

    static ArchiveCheck check(TestServer server, TimeSource time) {
        var site = server.site();
        return new ArchiveCheck(
                new Background(time),
                instance(site, time),
                new ArchiveCommands(instance(site, time), site.runner, null));
    }
}
