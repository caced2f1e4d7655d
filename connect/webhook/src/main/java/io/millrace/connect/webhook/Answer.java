package io.millrace.connect.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Set;

/**
 * What came of sending a row.
 *
 * @param reason why it was not taken, without the address; empty if it was
 * @param retryAfterMillis how long the server asks to wait; 0 if it does not say
 */
record Answer(Kind kind, String reason, long retryAfterMillis) {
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
        return new Answer(Kind.LATER, reason, 0);
    }

    static Answer refused(String reason) {
        return new Answer(Kind.REFUSED, reason, 0);
    }

    /**
     * The meaning of a status of RFC 9110.
     *
     * @param retryAfter the header of that name; empty if there is none
     */
    static Answer ofStatus(int status, String retryAfter, Instant now) {
        if (status / 100 == 2) {
            return new Answer(Kind.TAKEN, "", 0);
        }
        String reason = "the server answered " + status;
        boolean isLater =
                MENDED_BY_WAITING.contains(status) || (status / 100 == 5 && !NOT_MENDED_BY_WAITING.contains(status));
        return isLater
                ? new Answer(Kind.LATER, reason, millis(retryAfter.trim(), now))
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

    /** Seconds, or a date of HTTP. */
    private static long millis(String retryAfter, Instant now) {
        if (retryAfter.isEmpty()) {
            return 0;
        }
        try {
            if (Character.isDigit(retryAfter.charAt(0))) {
                return Duration.ofSeconds(Long.parseLong(retryAfter)).toMillis();
            }
            Instant then = ZonedDateTime.parse(retryAfter, DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant();
            return Math.max(0, Duration.between(now, then).toMillis());
        } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
            return 0;
        }
    }
}
