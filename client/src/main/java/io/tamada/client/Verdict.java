package io.tamada.client;

/// The result of one check of `doctor` or a dry run.
///
/// @param about which thing: a member's name, `store`, `cluster`
/// @param says a sentence with the values that were found
/// @param advice what to do; empty where nothing is to be done
public record Verdict(Level level, String about, String says, String advice) {

    /// The worst last.
    public enum Level {
        OK,
        /// It works, and is less safe or useful than it could be.
        WARNING,
        /// It doesn't work, or won't when it is needed.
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

    public boolean isOk() {
        return level == Level.OK;
    }

    public boolean isProblem() {
        return level == Level.PROBLEM;
    }
}
