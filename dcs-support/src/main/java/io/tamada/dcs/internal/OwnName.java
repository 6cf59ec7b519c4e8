package io.tamada.dcs.internal;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.MemberName;
import org.jspecify.annotations.Nullable;

/// The member that opened a DCS client. A member acquires leases and publishes its status only
/// under its own name.
///
/// @param member null for a tool, which does neither
public record OwnName(@Nullable MemberName member) {

    /// Validates the name.
    ///
    /// @throws IllegalArgumentException if the name contains a slash, which is not valid in a key,
    ///   or has white space around it, which is lost when a key names the member
    public OwnName {
        if (member != null) {
            // This rejects a name that cannot be part of a key.
            var _ = KeyPaths.key(new DcsKey.Member(member));
            if (!member.value().equals(member.value().strip())) {
                throw new IllegalArgumentException(
                        "name: '" + member + "' must not begin or end with white space");
            }
        }
    }

    /// Returns the member name.
    ///
    /// @throws IllegalStateException for a tool
    public MemberName required() {
        if (member == null) {
            throw new IllegalStateException("this DCS client was opened without a member name");
        }
        return member;
    }

    /// Checks that the name is this member's.
    ///
    /// @throws IllegalArgumentException if it is another member's
    public void require(MemberName name) {
        if (!required().equals(name)) {
            throw new IllegalArgumentException(
                    "this DCS client belongs to member " + member + ", not to " + name);
        }
    }

    /// Whether the key is this member's own member key.
    public boolean is(DcsKey key) {
        return member != null && key.equals(DcsKey.member(member));
    }
}
