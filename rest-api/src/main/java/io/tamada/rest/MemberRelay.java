package io.tamada.rest;

import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import org.jspecify.annotations.Nullable;

/// Forwards a request to another member, using this member's credentials and certificates.
///
/// The web console uses this to control all members through one of them, so the browser does not
/// need to reach the others.
public interface MemberRelay {

    /// Sends a request and waits for the complete response until the deadline.
    ///
    /// @param path replaces the path of the peer's URL
    /// @param body the JSON body; null for none
    Reply forward(Peer to, String method, String path, @Nullable String body, Deadline by)
            throws InterruptedException;

    /// Returns the relay for the members of other Citus groups, which have other system
    /// identifiers.
    default MemberRelay toOtherGroup() {
        return this;
    }

    /// The result of a forwarded request.
    sealed interface Reply {

        /// The member responded, with any status.
        record Answered(int status, String contentType, String text) implements Reply {}

        /// The member did not respond. It may or may not have executed the request.
        record NoMemberResponse(String problem) implements Reply {}
    }
}
