package io.tamada.pg.source;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Optional;

/// A check before a clone or a rewind. It finds a problem that would make the repair fail after it
/// has changed the data, and changes nothing.
public interface RepairCheck {

    /// Returns the problem; empty if there is none.
    Optional<Finding> obstacle() throws IOException, SQLException;

    /// Returns the first obstacle. A check that cannot be carried out is skipped.
    ///
    /// @param repair its name for the log
    static Optional<Finding> first(String repair, RepairCheck... checks) {
        for (RepairCheck check : checks) {
            try {
                Optional<Finding> obstacle = check.obstacle();
                if (obstacle.isPresent()) {
                    return obstacle;
                }
            } catch (IOException | UncheckedIOException | SQLException e) {
                String message = "Skipped a check before the " + repair + ": " + Errors.text(e);
                System.getLogger(RepairCheck.class.getName())
                        .log(System.Logger.Level.INFO, message);
            }
        }
        return Optional.empty();
    }
}
