package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Compares `partner_addrs` with the current voters of the embedded DCS. A running agent discovers
/// the voters by itself, so an outdated list would otherwise go unnoticed.
final class PartnerList {

    private PartnerList() {}

    /// Returns a warning if the partners and the voters differ.
    ///
    /// @param section the name of the DCS section
    /// @param own this member's address; null if it is not a voter
    /// @param voters empty if they are unknown
    static Optional<Finding> check(
            String section, List<String> partners, @Nullable String own, List<String> voters) {
        StringJoiner differences = new StringJoiner(", and ");
        without(partners, voters, own).forEach(gone -> differences.add(gone + " is not a voter"));
        without(voters, partners, own)
                .forEach(added -> differences.add("the voter " + added + " is missing"));
        CheckReport report = new CheckReport(DcsCheck.TOPIC);
        if (!voters.isEmpty() && differences.length() > 0) {
            report.warning(
                    section + ".partner_addrs is out of date: " + differences,
                    "tamadactl, and any agent that has lost its DCS data, look for the DCS only at these addresses",
                    "set it to %s and reload, unless a host is being added or removed now"
                            .formatted(without(voters, List.of(), own)));
        }
        return report.findings().stream().findFirst();
    }

    private static List<String> without(
            List<String> all, List<String> others, @Nullable String own) {
        return all.stream()
                .filter(address -> !address.equalsIgnoreCase(own))
                .filter(address -> others.stream().noneMatch(address::equalsIgnoreCase))
                .toList();
    }
}
