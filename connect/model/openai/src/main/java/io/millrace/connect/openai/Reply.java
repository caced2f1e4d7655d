package io.millrace.connect.openai;

import io.millrace.base.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

    /** How long the server asks the client to wait; zero if it does not. */
    Duration retryAfter() {
        return Backoff.retryAfter(
                headers.getOrDefault("retry-after", List.of("")).get(0), Instant.now());
    }
}
