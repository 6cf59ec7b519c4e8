package io.tamada.tools.features;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One line of the table.
///
/// @param budget the highest ratio of Tamada's figure to that of the reference; NaN for none
/// @param reference null if there is nothing to compare with
record Row(String name, String unit, double budget, Probe tamada, @Nullable Probe reference) {

    /// Takes one sample. It leaves the clusters healthy.
    interface Probe {
        double on(Site site) throws Exception;
    }

    /// The rows of one interface.
    ///
    /// @param title names the interface and the reference
    /// @param sampling a quick row is repeated for at least so long
    /// @param applies whether the rows tell anything new in a column
    record Section(String title, Duration sampling, Predicate<Column> applies, List<Row> rows) {}

    Row within(double ratio) {
        return new Row(name, unit, ratio, tamada, reference);
    }
}
