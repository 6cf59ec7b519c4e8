package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.pg.settings.ServerSettings;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads what a running server would do as the primary, so that the verdict can compare members
/// whose own files differ.
final class PrimaryDuties implements ServerCheck {

    private static final String QUERY =
            "SELECT coalesce(current_setting(name, true), '') FROM unnest('{archive_mode,archive_command,archive_library,ssl}'::text[]) WITH ORDINALITY p(name, n) ORDER BY n";

    private volatile @Nullable Boolean archives;
    private volatile @Nullable Boolean offersTls;

    @Override
    public String id() {
        return "primary_duties";
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        ServerSettings settings = server.settings();
        List<String> running =
                server.sql().call(session -> ServerCondition.sentences(session, QUERY));
        // A promotion cannot change archive_mode.
        archives =
                !running.get(0).equals("off")
                        && !(asPrimary(settings, "archive_command", running.get(1))
                                        + asPrimary(settings, "archive_library", running.get(2)))
                                .isBlank();
        offersTls = Values.bool(asPrimary(settings, "ssl", running.get(3))).orElse(false);
        return List.of();
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.archives(archives).offersTls(offersTls);
    }

    private static String asPrimary(ServerSettings settings, String name, String running) {
        return Objects.requireNonNullElse(settings.parameterOfPrimary(name), running);
    }
}
