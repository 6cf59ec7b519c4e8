package io.tamada.tools.demo;

import java.util.ArrayList;
import java.util.List;

/// How the demo ends. The script `demo` deletes the cluster's files unless the exit code is 0.
record Outcome(List<String> messages, int exitCode, boolean keepsCluster) {

    /// With `keep` and without `check`, a slow step is only a note.
    static Outcome of(List<String> flags, List<String> failures, List<String> slowSteps) {
        boolean keep = flags.contains("keep");
        List<String> messages = new ArrayList<>();
        List<String> failed = new ArrayList<>(failures);
        if (keep && !flags.contains("check")) {
            slowSteps.forEach(step -> messages.add("NOTE: " + step + "; the host may be busy"));
        } else {
            failed.addAll(slowSteps);
        }
        failed.forEach(failure -> messages.add("FAILED: " + failure));
        return new Outcome(messages, failed.isEmpty() ? 0 : 1, keep && failed.isEmpty());
    }
}
