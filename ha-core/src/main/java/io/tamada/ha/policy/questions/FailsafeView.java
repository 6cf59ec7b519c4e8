package io.tamada.ha.policy.questions;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PeerClient;
import java.util.HashMap;
import java.util.Map;

/// The cluster state while the primary runs by failsafe consent: the last view, updated from
/// failsafe requests and responses.
public final class FailsafeView {

    private FailsafeView() {}

    /// Builds the view for a standby that has consented. The primary's member key may have expired.
    public static ClusterView withRequest(ClusterView view, PeerClient.FailsafePing request) {
        Map<String, Lsn> slots = new HashMap<>(view.status().slots());
        slots.putAll(request.slots());
        var status = new ClusterStatus(view.status().optime(), slots, view.status().retainSlots());
        ClusterView.Builder result = view.toBuilder().status(status);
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

    /// Builds the view for the primary, with the positions that the standbys reported.
    public static ClusterView withAnswers(
            ClusterView view, Map<MemberName, PeerClient.Consent> answers) {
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
