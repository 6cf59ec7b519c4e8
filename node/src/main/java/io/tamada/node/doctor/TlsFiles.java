package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ConfigDocument;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The TLS files that one section of the agent's configuration names.
///
/// @param key the file of the private key, which may be that of the certificate
/// @param ca null also if the section turns verification off
/// @param why what fails without these files
record TlsFiles(
        String section,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String password,
        @Nullable Path ca,
        String why) {

    /// Returns the files of the REST API, of the requests to other members, and of the DCS.
    static List<TlsFiles> all(LocalConfiguration local) {
        String noClients = "clients that verify this member cannot use its REST API";
        String noDcs = "the DCS is unreachable";
        return List.of(
                of(local, "restapi", "file", "cafile", noClients),
                of(local, "ctl", "file", "cacert", "this member cannot reach the other members"),
                // The DCS sections use one of two sets of setting names.
                of(local, local.dcsSection(), "", "cacert", noDcs),
                of(local, local.dcsSection(), "file", "cafile", noDcs));
    }

    /// @param suffix what follows `cert` and `key` in the names of the settings
    private static TlsFiles of(
            LocalConfiguration local, String name, String suffix, String ca, String why) {
        ConfigDocument section = local.document().section(name);
        Path certificate = file(section, "cert" + suffix);
        Path key = file(section, "key" + suffix);
        return new TlsFiles(
                name,
                certificate,
                key == null ? certificate : key,
                DiagnosticContext.text(section, "key" + suffix + "_password"),
                local.flag(true, name, "verify") ? file(section, ca) : null,
                why);
    }

    private static @Nullable Path file(ConfigDocument section, String setting) {
        return section.at(setting) instanceof String name && !name.isBlank() ? Path.of(name) : null;
    }
}
