package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds a password rotation or a switch to TLS that has not been finished.
public final class TransitionCheck implements Check {
    TransitionCheck() {}

    /// Returns the names of the settings that make a member accept two passwords, or connections
    /// both with and without TLS.
    public static List<String> settings(LocalConfiguration local) {
        return Stream.concat(
                        Stream.of("restapi.authentication", local.dcsSection())
                                .map(section -> section + ".alternate_password")
                                .filter(name ->
                                        !Objects.toString(
                                                        local.document().at(name.split("\\.")), "")
                                                .isBlank()),
                        Stream.of("restapi", local.dcsSection())
                                .filter(section -> local.flag(false, section, "tls_optional"))
                                .map(section -> section + ".tls_optional"))
                .toList();
    }

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        return settings(context.local()).stream()
                .map(name ->
                        Topic.SECRETS.warning(
                                context.nameAndLocation(name.split("\\."))
                                        + ": a change is not finished",
                                "this member still accepts a second password, or connections without TLS",
                                "finish the change on all members as docs/security.md describes, which removes this setting"))
                .toList();
    }
}
