package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Finds a password rotation or a switch to TLS that has not been finished. The member publishes
/// the result, and both doctors report it.
public final class TransitionalSettings {
    private TransitionalSettings() {}

    /// Returns the names of the settings that make a member accept two passwords, or connections
    /// both with and without TLS.
    public static List<String> of(LocalConfiguration local) {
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
}
