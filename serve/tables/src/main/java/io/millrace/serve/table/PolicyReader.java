package io.millrace.serve.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A reader as row policies see it.
 *
 * @param user null for a token
 * @param claims those of a token
 * @param settings the custom settings of a session that policies may trust, by their names in lower case
 */
public record PolicyReader(@Nullable String user, @Nullable JsonNode claims, Map<String, String> settings) {
    public static final String CLAIMS_SETTING = "request.jwt.claims";
    private static final String CLAIM_PREFIX = "request.jwt.claim.";

    public static PolicyReader ofUser(String user) {
        return new PolicyReader(user, null, Map.of());
    }

    public static PolicyReader ofToken(JsonNode claims) {
        return new PolicyReader(null, claims, Map.of());
    }

    /** The text of a claim. A name with dots is also a path. */
    public @Nullable String claim(String name) {
        JsonNode value =
                claims == null ? null : claims.has(name) ? claims.get(name) : claims.at("/" + name.replace('.', '/'));
        return value == null || value.isNull() || value.isMissingNode()
                ? null
                : value.isValueNode() ? value.asText() : value.toString();
    }

    /** What {@code current_setting} gives: a setting of the session, or else the claim of that name. */
    public @Nullable String setting(String name) {
        if (name.equalsIgnoreCase(CLAIMS_SETTING)) {
            return claims == null ? null : claims.toString();
        }
        return settings.getOrDefault(
                name.toLowerCase(Locale.ROOT),
                claim(name.startsWith(CLAIM_PREFIX) ? name.substring(CLAIM_PREFIX.length()) : name));
    }
}
