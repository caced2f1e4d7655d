package io.millrace.connect.openai;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What came of a request.
 *
 * @param answers none if it has failed
 * @param status of a failure; null if the server has not answered
 */
record Reply(List<Object> answers, String problem, @Nullable Integer status, Map<String, List<String>> headers) {
    static Reply of(List<Object> answers) {
        return new Reply(answers, "", null, Map.of());
    }

    static Reply unanswered(String problem) {
        return new Reply(List.of(), problem, null, Map.of());
    }

    boolean hasFailed() {
        return answers.isEmpty();
    }

    /** Whether the same request may succeed later. */
    boolean isPassing() {
        return hasFailed() && (status == null || status == 408 || status == 409 || status == 429 || status >= 500);
    }

    /** How long the server asks to be left alone, in seconds or until a date; a day at most. */
    Optional<Duration> retryAfter() {
        String value = headers.getOrDefault("retry-after", List.of("")).get(0).strip();
        try {
            double millis = value.matches("\\d+(\\.\\d+)?")
                    ? Double.parseDouble(value) * 1000
                    : (double) Duration.between(
                                    Instant.now(), ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME))
                            .toMillis();
            return Optional.of(Duration.ofMillis(Math.max(0, Math.min((long) millis, TimeUnit.DAYS.toMillis(1)))));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
