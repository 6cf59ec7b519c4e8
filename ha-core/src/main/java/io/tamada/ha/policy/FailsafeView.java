package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PeerClient;
import java.util.HashMap;
import java.util.Map;

/// The cluster as it is known while the primary leads by consent: the last view, with what the
/// requests and answers of failsafe mode have added.
final class FailsafeView {

    private FailsafeView() {}

    /// For a standby that has consented. The primary's member key may have expired.
    static ClusterView withRequest(ClusterView view, PeerClient.FailsafePing request) {
        Map<String, Lsn> slots = new HashMap<>(view.status().slots());
        slots.putAll(request.slots());
        ClusterView.Builder result =
                view.toBuilder()
                        .status(
                                new ClusterStatus(
                                        view.status().optime(),
                                        slots,
                                        view.status().retainSlots()));
        if (view.member(request.name()) == null) {
            result.member(
                    MemberStatus.builder(request.name())
                            .role(MemberRole.PRIMARY)
                            .connUrl(request.connUrl())
                            .apiUrl(request.apiUrl())
                            .build());
        }
        return result.build();
    }

    /// For the primary: the positions that the standbys have reported.
    static ClusterView withAnswers(ClusterView view, Map<MemberName, PeerClient.Consent> answers) {
        ClusterView.Builder result = view.toBuilder();
        answers.forEach((name, answer) -> {
            MemberStatus member = view.member(name);
            if (member != null
                    && answer instanceof PeerClient.Consent.Accepted(Lsn position)
                    && position != null) {
                result.member(member.toBuilder().position(position).build());
            }
        });
        return result.build();
    }
}
