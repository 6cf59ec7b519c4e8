package io.tamada.operations.protocol;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Why a member has not carried out a command. It is sent in a header, because the status and the
/// body of a response are Patroni's.
public enum ErrorCode {
    INVALID_REQUEST("The request is malformed, too large or scheduled in the past."),
    INVALID_CONFIG(
            "The change would make the dynamic configuration invalid, or the local one cannot be loaded."),
    ACCESS_DENIED("The address, the certificate or the password was not accepted."),
    UNSUPPORTED("This member cannot do that."),
    NO_SUCH_MEMBER("The request names a member that is not in the DCS."),
    NOTHING_TO_DO(
            "Nothing is scheduled, no such member is missing, or the conditions of a restart do not hold."),
    ALREADY_SCHEDULED("Another restart is scheduled."),
    PAUSED("It is not possible while the cluster is paused."),
    IS_LEADER("It is not possible on the leader."),
    MEMBER_RUNNING("The member to remove still has its key."),
    MEMBER_NEEDED("Commits or the majority of the embedded DCS depend on the member to remove."),
    INVALID_STATE("Something else in the cluster's state forbids it."),
    DCS_REJECTED("The DCS refused the write, for example because of a quota."),
    CONFLICT("The key, the leader or the confirmed plan has changed meanwhile."),
    NO_LEADER("The cluster has no leader."),
    NO_CANDIDATE("None of the requested members can be promoted now."),
    BUSY("The member runs another task, or has too many requests."),
    NOT_READY("It is too early: PostgreSQL or the agent is starting or stopping."),
    UNREACHABLE("A member that is needed does not respond."),
    DCS_UNAVAILABLE("The member cannot read the DCS."),
    FAILED("The command was tried, and failed. Something may have changed."),
    RESULT_UNKNOWN("The command may have taken effect, or may still do so.");

    public static final String HEADER = "Tamada-Error";

    private final String meaning;

    ErrorCode(String meaning) {
        this.meaning = meaning;
    }

    /// Returns the sentence for the manual.
    public String meaning() {
        return meaning;
    }

    /// Returns the value of the header.
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns null for a code that this release does not know.
    public static @Nullable ErrorCode parse(String text) {
        for (ErrorCode code : values()) {
            if (code.text().equals(text)) {
                return code;
            }
        }
        return null;
    }

    /// Returns null for a status whose meaning depends on the route.
    public static @Nullable ErrorCode ofStatus(int status) {
        return switch (status) {
            case 400, 411, 413, 422 -> INVALID_REQUEST;
            // A member responds with 429 after many wrong passwords.
            case 401, 403, 429 -> ACCESS_DENIED;
            case 405, 501 -> UNSUPPORTED;
            case 504 -> RESULT_UNKNOWN;
            default -> null;
        };
    }
}
