package io.tamada.pg.archive;

import io.tamada.ha.time.TimeSource;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.Background;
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
                site.instance(time),
                site.runner,
                site.logins,
                new ServerRole(),
                site.actions);
    }

    static ArchiveGapCheck check(TestServer server, TimeSource time) {
        var site = server.site();
        return new ArchiveGapCheck(
                new Background(time),
                site.instance(time),
                new ArchiveCommands(site.instance(time), site.runner, null));
    }
}
