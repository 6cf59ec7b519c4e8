package io.tamada.client;

/// The names by which error messages refer to the caller's inputs. A program that has its own
/// options or form fields for these inputs overrides the methods.
public interface InputNames {
    /// The settings and parameters of the Java API.
    InputNames API = new InputNames() {};

    /// Returns the name of a switchover's maximum write downtime.
    default String maxGap() {
        return "maxGap";
    }

    /// Returns the names of the inputs of which a standby cluster needs one.
    default String standbySource() {
        return "host, port or restoreCommand";
    }

    /// Returns the name of the switch that turns off the verification of certificates.
    default String insecure() {
        return "ctl.insecure";
    }

    /// Returns where the address of the DCS is given.
    default String dcsAddress() {
        return "the configuration";
    }

    /// Returns the advice for a configuration without a DCS.
    default String howToConfigureDcs() {
        return "add the section of a backend to the configuration";
    }
}
