package io.millrace.access;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;

/** What a verified JSON Web Token says. */
public record Claims(JsonNode values, Instant expiry) {
    /** Empty if the token names none. */
    public String subject() {
        return values.path("sub").asText("");
    }

    public boolean hasExpired() {
        return !Instant.now().isBefore(expiry);
    }
}
