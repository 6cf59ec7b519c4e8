package io.tamada.tools.measure;

import java.util.function.DoubleUnaryOperator;

/// What Tamada must achieve at the default timings.
///
/// @param limit computes the limit from Patroni's result in the same run
record Budget(String text, DoubleUnaryOperator limit, boolean isMinimum) {

    static final Budget NONE = new Budget("", _ -> Double.NaN, false);

    static Budget atMost(double limit, String text) {
        return new Budget("≤ " + text, _ -> limit, false);
    }

    static Budget ratioAtMost(double ratio, String text) {
        return new Budget("ratio ≤ " + text, patroni -> patroni * ratio, false);
    }

    static Budget ratioAtLeast(int ratio) {
        return new Budget("ratio ≥ " + ratio, patroni -> patroni * ratio, true);
    }

    /// The budget, and whether these results meet it.
    String judge(double patroni, double tamada) {
        double bound = limit.applyAsDouble(patroni);
        if (Double.isNaN(bound) || Double.isNaN(tamada)) {
            return text;
        }
        return text + ((isMinimum ? tamada >= bound : tamada <= bound) ? ": met" : ": **missed**");
    }
}
