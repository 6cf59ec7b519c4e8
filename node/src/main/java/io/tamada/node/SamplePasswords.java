package io.tamada.node;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.util.List;

/// The alarm for a password from the sample configurations, which is publicly known.
final class SamplePasswords {

    /// A password is `change-me`, which anyone can guess. Whoever knows the REST API's password can
    /// run commands on the host. `tamada --validate-config` names the settings; [rotate
    /// them](../security.md#rotate-the-rest-and-raft-passwords).
    private static final AlarmCode CODE =
            AlarmCode.warning("unsafe_password", "Password is not safe");

    private SamplePasswords() {}

    /// Alarms can be read without authentication, so the text does not name the settings.
    static List<Finding> problems(LocalConfiguration local) {
        return local.samplePasswords().isEmpty()
                ? List.of()
                : List.of(
                        CODE.finding(
                                "a password in the configuration is not safe",
                                "run tamada --validate-config on this member, and change the passwords that it names"));
    }
}
