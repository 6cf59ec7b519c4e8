package io.tamada.node.internal;

import java.util.List;

/// The names of the TLS settings in one section of the agent's configuration.
///
/// @param why what fails without these files
public record TlsFiles(
        String section, String cert, String key, String password, String ca, String why) {

    /// Returns the TLS settings of the REST API, of the requests to other members, and of the DCS.
    public static List<TlsFiles> all(String dcsSection) {
        String noDcs = "the DCS is unreachable";
        return List.of(
                new TlsFiles(
                        "restapi",
                        "certfile",
                        "keyfile",
                        "keyfile_password",
                        "cafile",
                        "clients that verify this member cannot use its REST API"),
                new TlsFiles(
                        "ctl",
                        "certfile",
                        "keyfile",
                        "keyfile_password",
                        "cacert",
                        "this member cannot reach the other members"),
                // The DCS sections use one of two sets of setting names.
                new TlsFiles(dcsSection, "cert", "key", "key_password", "cacert", noDcs),
                new TlsFiles(
                        dcsSection, "certfile", "keyfile", "keyfile_password", "cafile", noDcs));
    }
}
