package io.tamada.dcs.kubernetes;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Logs each persistent error once. For a missing permission, it also logs once when the permission
/// is granted again.
final class DeduplicatingErrorLog {

    private static final System.Logger LOG =
            System.getLogger(DeduplicatingErrorLog.class.getName());

    private final Set<String> missing = ConcurrentHashMap.newKeySet();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /// Logs a problem that an operator must fix, unless it was logged before.
    ///
    /// @return the problem
    String logOnce(String problem) {
        if (logged.add(problem)) {
            LOG.log(System.Logger.Level.WARNING, problem);
        }
        return problem;
    }

    /// Records that the request was allowed.
    void granted(ApiRequest request) {
        if (!missing.isEmpty() && missing.remove(request.rule())) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Kubernetes permission to {0} {1} has been restored",
                    request.verb().word(),
                    request.resource());
        }
    }

    /// Records that the request was forbidden.
    ///
    /// @return the error message, including the fix
    String denied(ApiRequest request) {
        String problem =
                "permission denied to "
                        + request.verb().word()
                        + " "
                        + request.resource()
                        + " in the namespace "
                        + request.namespace()
                        + "; add this rule to the Role of the service account: "
                        + request.rule();
        if (missing.add(request.rule())) {
            LOG.log(System.Logger.Level.WARNING, problem);
        }
        return problem;
    }
}
