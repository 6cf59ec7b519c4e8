package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
        List<String> gone = without(partners, voters, own);
        List<String> added = without(voters, partners, own);
        if (voters.isEmpty() || (gone.isEmpty() && added.isEmpty())) {
            return Optional.empty();
        }
        List<String> differences = new ArrayList<>();
        gone.forEach(address -> differences.add(address + " is not a voter"));
        added.forEach(address -> differences.add("the voter " + address + " is missing"));
        return Optional.of(
                Topic.STORE.warning(
                        section
                                + ".partner_addrs is out of date: "
                                + String.join(", and ", differences),
                        "tamadactl, and any agent that has lost its DCS data, look for the DCS only at these addresses",
                        "set it to %s and reload, unless a host is being added or removed now"
                                .formatted(without(voters, List.of(), own))));
    }

    private static List<String> without(
            List<String> all, List<String> others, @Nullable String own) {
        return all.stream()
                .filter(address -> !address.equalsIgnoreCase(own))
                .filter(address -> others.stream().noneMatch(address::equalsIgnoreCase))
                .toList();
    }
}
