package io.millrace.connect.webhook;

import io.millrace.base.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/**
 * What came of sending a row.
 *
 * @param reason why it was not taken, without the address; empty if it was
 * @param retryAfter how long the server asks to wait; zero if it does not say
 */
record Answer(Kind kind, String reason, Duration retryAfter) {
    enum Kind {
        TAKEN,
        /** Waiting may mend it: no connection, no answer in time, a server that is busy or fails. */
        LATER,
        /** It would be the same at the next attempt. */
        REFUSED
    }

    private static final Set<Integer> MENDED_BY_WAITING = Set.of(408, 425, 429);
    private static final Set<Integer> NOT_MENDED_BY_WAITING = Set.of(501, 505);

    static Answer noAnswer(String reason) {
        return new Answer(Kind.LATER, reason, Duration.ZERO);
    }

    static Answer refused(String reason) {
        return new Answer(Kind.REFUSED, reason, Duration.ZERO);
    }

    /**
     * The meaning of a status of RFC 9110.
     *
     * @param retryAfter the header of that name; empty if there is none
     */
    static Answer ofStatus(int status, String retryAfter, Instant now) {
        if (status / 100 == 2) {
            return new Answer(Kind.TAKEN, "", Duration.ZERO);
        }
        String reason = "the server answered " + status;
        boolean isLater =
                MENDED_BY_WAITING.contains(status) || (status / 100 == 5 && !NOT_MENDED_BY_WAITING.contains(status));
        return isLater
                ? new Answer(Kind.LATER, reason, Backoff.retryAfter(retryAfter, now))
                : refused(reason + whatToChange(status));
    }

    private static String whatToChange(int status) {
        return switch (status) {
            case 301, 302, 303, 307, 308 -> ": its address has moved, give the new one as 'url'";
            case 401, 403, 407 -> ": check the token in 'url' or 'headers.Authorization'";
            case 404, 410 -> ": check 'url'";
            case 405 -> ": check 'method'";
            case 400, 415, 422 -> ": check which JSON it expects";
            case 413 -> ": the row is too large for it";
            default -> "";
        };
    }
}
