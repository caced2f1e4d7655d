package io.millrace.access;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/**
 * What a verified JSON Web Token says.
 *
 * @param isKeyWithdrawn whether its issuer no longer publishes the key that has signed it; it does not block
 */
public record Claims(JsonNode values, Instant expiry, BooleanSupplier isKeyWithdrawn) {
    public Claims(JsonNode values, Instant expiry) {
        this(values, expiry, () -> false);
    }

    /** Empty if the token names none. */
    public String subject() {
        return values.path("sub").asText("");
    }

    public boolean hasExpired() {
        return !Instant.now().isBefore(expiry) || isKeyWithdrawn.getAsBoolean();
    }
}
