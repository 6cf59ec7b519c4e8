package io.tamada.node.doctor;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;

/// The topic of a finding about the host. `tamada doctor` shows it as the name of the check.
enum Topic {
    ADDRESSES("addresses"),
    ARCHIVE("archive"),
    CONFIGURATION("configuration"),
    DATA_DIRECTORY("data directory"),
    DISK("disk"),
    FENCING("fencing"),
    HEALTH("health"),
    LEASE_GUARD("lease guard"),
    MEMBERS("members"),
    PG_HBA("pg_hba"),
    PROGRAMS("programs"),
    REPLICATION("replication"),
    REST("rest"),
    REWIND("rewind"),
    SECRETS("secrets"),
    SERVER("server"),
    STORE("store"),
    TLS("tls"),
    WATCHDOG("watchdog");

    private final String id;

    Topic(String id) {
        this.id = id;
    }

    /// Returns a critical finding: the member will not start, or will not work correctly.
    Finding problem(String what, String why, String remedy) {
        return finding(Severity.CRITICAL, "", what, why, remedy);
    }

    Finding warning(String what, String why, String remedy) {
        return finding(Severity.WARNING, "", what, why, remedy);
    }

    /// Returns a finding of this topic.
    ///
    /// @param setting the dotted name of the setting, to which the report adds its location; empty
    ///   for none
    Finding finding(Severity severity, String setting, String what, String why, String remedy) {
        return new Finding(new AlarmCode(id, severity, id), severity, setting, what, why, remedy);
    }
}
