package io.millrace.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.time.Instant;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.HmacKey;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jspecify.annotations.Nullable;

/** Verifies JSON Web Tokens, either with a shared secret or with public keys, so that a token cannot choose between the two. Thread-safe. */
public final class TokenVerifier {
    private static final int MIN_SECRET_BYTES = 32;

    /** For {@code nbf} only: the issuer's clock may be ahead. */
    private static final int CLOCK_SKEW_SECONDS = 30;

    private final JwtConsumer consumer;

    /** A token is not accepted. The message says why, without quoting it. */
    public static final class InvalidTokenException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidTokenException(String reason) {
            super(reason);
        }
    }

    private TokenVerifier(
            VerificationKeyResolver keys, @Nullable String issuer, @Nullable String audience, String... algorithms) {
        JwtConsumerBuilder builder = new JwtConsumerBuilder()
                .setVerificationKeyResolver(keys)
                .setJwsAlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, algorithms)
                .setRequireExpirationTime()
                .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                .setExpectedIssuer(issuer != null, issuer);
        consumer = (audience == null ? builder : builder.setExpectedAudience(audience)).build();
    }

    public static TokenVerifier ofSecret(String secret, @Nullable String issuer, @Nullable String audience) {
        byte[] bytes = secret.getBytes(UTF_8);
        if (bytes.length < MIN_SECRET_BYTES || secret.contains("-----BEGIN")) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--jwt-secret needs a secret of at least " + MIN_SECRET_BYTES + " bytes",
                    "'openssl rand -hex 32' makes one. For public keys, use --jwt-keys.",
                    null);
        }
        HmacKey key = new HmacKey(bytes);
        return new TokenVerifier((signature, nesting) -> key, issuer, audience, "HS256", "HS384", "HS512");
    }

    /** @param location the URL or the path of a JSON Web Key Set */
    public static TokenVerifier ofKeys(String location, @Nullable String issuer, String audience) {
        return new TokenVerifier(
                new PublicKeys(location, System::nanoTime),
                issuer,
                audience,
                "RS256",
                "RS384",
                "RS512",
                "PS256",
                "PS384",
                "PS512",
                "ES256",
                "ES384",
                "ES512",
                "EdDSA");
    }

    /** @throws MillraceException if the keys are not available */
    public Claims verify(String token) throws InvalidTokenException {
        try {
            JwtClaims read = consumer.processToClaims(token);
            Claims claims = new Claims(
                    Json.mapper().readTree(read.getRawJson()),
                    Instant.ofEpochSecond(read.getExpirationTime().getValue()));
            if (claims.hasExpired()) {
                throw new InvalidTokenException("The token has expired.");
            }
            return claims;
        } catch (InvalidJwtException e) {
            if (e.getCause() instanceof MillraceException unavailable) {
                throw unavailable;
            }
            throw new InvalidTokenException(reason(e));
        } catch (MalformedClaimException | IOException e) {
            throw new InvalidTokenException("The token's claims are malformed.");
        }
    }

    private static String reason(InvalidJwtException refusal) {
        return switch (refusal.getErrorDetails().get(0).getErrorCode()) {
            case ErrorCodes.EXPIRED -> "The token has expired.";
            case ErrorCodes.EXPIRATION_MISSING -> "The token has no claim exp.";
            case ErrorCodes.NOT_YET_VALID -> "The token is not valid yet.";
            case ErrorCodes.AUDIENCE_INVALID, ErrorCodes.AUDIENCE_MISSING ->
                "The token's aud is not the server's --jwt-audience.";
            case ErrorCodes.ISSUER_INVALID, ErrorCodes.ISSUER_MISSING ->
                "The token's iss is not the server's --jwt-issuer.";
            default -> "The token is malformed, or is not signed with a key that the server accepts.";
        };
    }
}
