package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import java.util.List;

/// Settings that have not been validated against the catalogue.
///
/// @param findings the errors that occurred while they were read
public record GivenSettings(ConfigDocument document, List<Diagnostic> findings) {

    public GivenSettings {
        findings = List.copyOf(findings);
    }
}
