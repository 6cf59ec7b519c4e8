package io.tamada.client;

/// The result of one check of `doctor` or a dry run.
///
/// @param about the subject of the check, such as a member name, `store` or `cluster`
/// @param says the finding, with the measured values
/// @param advice the suggested action; empty if there is none
public record Verdict(Level level, String about, String says, String advice) {

    /// The severity, in ascending order.
    public enum Level {
        OK,
        /// Worth knowing, but nobody needs to act.
        NOTE,
        /// The cluster works, but with reduced safety or function.
        WARNING,
        /// Something does not work, or will fail when it is needed.
        PROBLEM;
    }

    public static Verdict ok(String about, String says) {
        return new Verdict(Level.OK, about, says, "");
    }

    public static Verdict warning(String about, String says, String advice) {
        return new Verdict(Level.WARNING, about, says, advice);
    }

    public static Verdict problem(String about, String says, String advice) {
        return new Verdict(Level.PROBLEM, about, says, advice);
    }

    /// Returns whether no action is needed, which is the case for [Level#OK] and [Level#NOTE].
    public boolean isOk() {
        return level == Level.OK || level == Level.NOTE;
    }

    public boolean isProblem() {
        return level == Level.PROBLEM;
    }
}
