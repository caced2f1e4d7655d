package io.millrace.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.security.Key;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.IssValidator;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.jwt.consumer.NumericDateValidator;
import org.jose4j.keys.HmacKey;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jspecify.annotations.Nullable;

/** Verifies JSON Web Tokens, either with a shared secret or with public keys, so that a token cannot choose between the two. Thread-safe. */
public final class TokenVerifier {
    private static final int MIN_SECRET_BYTES = 32;

    /** For {@code nbf} only: the issuer's clock may be ahead. */
    private static final int CLOCK_SKEW_SECONDS = 30;

    private static final String WRONG_AUDIENCE = "The token's aud is not the server's --jwt-audience.";
    private static final String[] HMAC = {"HS256", "HS384", "HS512"};
    private static final String[] ASYMMETRIC = {
        "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"
    };

    private static final JwtConsumer UNVERIFIED = new JwtConsumerBuilder()
            .setSkipAllValidators()
            .setDisableRequireSignature()
            .setSkipSignatureVerification()
            .build();

    private final List<Signer> signers;
    private final List<String> audiences;

    /** One secret or key set, with the issuers that it signs for. */
    private record Signer(
            List<String> issuers,
            JwtConsumer consumer,
            @Nullable PublicKeys keys) {}

    /** A token is not accepted. The message says why, without quoting it. */
    public static final class InvalidTokenException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidTokenException(String reason) {
            super(reason);
        }
    }

    private TokenVerifier(List<Signer> signers, List<String> audiences) {
        this.signers = signers;
        this.audiences = List.copyOf(audiences);
    }

    private static JwtConsumer consumer(VerificationKeyResolver keys, List<String> issuers, String... algorithms) {
        NumericDateValidator times = new NumericDateValidator();
        times.setRequireExp(true);
        times.setAllowedClockSkewSeconds(CLOCK_SKEW_SECONDS);
        JwtConsumerBuilder builder = new JwtConsumerBuilder()
                .setVerificationKeyResolver(keys)
                .setJwsAlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, algorithms)
                // The library's other checks would refuse a sub or a jti that is a number, as many issuers write them.
                .setSkipAllDefaultValidators()
                .registerValidator(times);
        if (!issuers.isEmpty()) {
            builder.registerValidator(new IssValidator(true, issuers.toArray(String[]::new)));
        }
        // Any secret has 32 bytes, which is less than RFC 7518 asks for HS384 and HS512. Their signatures are no weaker
        // than HS256's with it.
        return (Arrays.equals(algorithms, HMAC) ? builder.setRelaxVerificationKeyValidation() : builder).build();
    }

    public static TokenVerifier ofSecret(String secret, @Nullable String issuer, @Nullable String audience) {
        return ofSecrets(
                List.of(secret),
                Stream.ofNullable(issuer).toList(),
                Stream.ofNullable(audience).toList());
    }

    /** A token needs one of the secrets, one of the audiences, and one of the issuers if there are any. */
    public static TokenVerifier ofSecrets(List<String> secrets, List<String> issuers, List<String> audiences) {
        List<Signer> signers = new ArrayList<>();
        for (String secret : secrets) {
            byte[] bytes = secret.getBytes(UTF_8);
            if (bytes.length < MIN_SECRET_BYTES || secret.contains("-----BEGIN")) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "--jwt-secret needs a secret of at least " + MIN_SECRET_BYTES + " bytes",
                        "'openssl rand -hex 32' makes one. For public keys, use --jwt-keys.",
                        null);
            }
            HmacKey key = new HmacKey(bytes);
            signers.add(new Signer(issuers, consumer((signature, nesting) -> key, issuers, HMAC), null));
        }
        return new TokenVerifier(signers, audiences);
    }

    /**
     * @param locations the URLs or paths of key sets
     * @param issuers with several key sets, one for each, so that no provider can sign for another
     */
    public static TokenVerifier ofKeys(List<String> locations, List<String> issuers, List<String> audiences) {
        return ofKeys(locations, issuers, audiences, System::nanoTime);
    }

    static TokenVerifier ofKeys(
            List<String> locations, List<String> issuers, List<String> audiences, LongSupplier nanoTime) {
        if (locations.size() > 1 && issuers.size() != locations.size()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "Each of several --jwt-keys needs its own --jwt-issuer",
                    "Give both options equally often, in the same order.",
                    null);
        }
        List<Signer> signers = new ArrayList<>();
        for (int i = 0; i < locations.size(); i++) {
            List<String> own = locations.size() > 1 ? List.of(issuers.get(i)) : issuers;
            PublicKeys keys = new PublicKeys(locations.get(i), nanoTime);
            signers.add(new Signer(own, consumer(keys, own, ASYMMETRIC), keys));
        }
        return new TokenVerifier(signers, audiences);
    }

    /** @throws MillraceException if the keys are not available */
    public Claims verify(String token) throws InvalidTokenException {
        InvalidJwtException refusal = null;
        for (Signer signer : signersOf(token)) {
            try {
                return claims(signer.consumer.process(token), signer.keys);
            } catch (InvalidJwtException e) {
                if (e.getCause() instanceof MillraceException unavailable) {
                    throw unavailable;
                }
                refusal = refusal == null || refusal.hasErrorCode(ErrorCodes.SIGNATURE_INVALID) ? e : refusal;
            } catch (MalformedClaimException | IOException e) {
                throw new InvalidTokenException("The token's claims are malformed.");
            }
        }
        throw new InvalidTokenException(reason(Objects.requireNonNull(refusal)));
    }

    /** So that the outage of one provider does not affect the tokens of another. The first one also explains a refusal. */
    private List<Signer> signersOf(String token) {
        try {
            String issuer = signers.size() == 1
                    ? null
                    : UNVERIFIED.processToClaims(token).getIssuer();
            List<Signer> named = signers.stream()
                    .filter(signer -> issuer != null && signer.issuers.contains(issuer))
                    .toList();
            return named.isEmpty() ? signers : named;
        } catch (InvalidJwtException | MalformedClaimException e) {
            return signers;
        }
    }

    private Claims claims(JwtContext verified, @Nullable PublicKeys keys)
            throws InvalidTokenException, MalformedClaimException, IOException {
        JwtClaims read = verified.getJwtClaims();
        if (!isForUs(read)) {
            throw new InvalidTokenException(WRONG_AUDIENCE);
        }
        Key key = verified.getJoseObjects().get(0).getKey();
        Claims claims = new Claims(
                Json.mapper().readTree(read.getRawJson()),
                Instant.ofEpochSecond(read.getExpirationTime().getValue()),
                () -> keys != null && !keys.contains(key));
        if (claims.hasExpired()) {
            throw new InvalidTokenException("The token has expired.");
        }
        return claims;
    }

    /** The access tokens of Amazon Cognito name their application as {@code client_id}, and have no audience. */
    private boolean isForUs(JwtClaims claims) throws MalformedClaimException {
        return claims.hasAudience()
                ? claims.getAudience().stream().anyMatch(audiences::contains)
                : audiences.isEmpty()
                        || (claims.getClaimValue("client_id") instanceof String client && audiences.contains(client));
    }

    private static String reason(InvalidJwtException refusal) {
        return switch (refusal.getErrorDetails().get(0).getErrorCode()) {
            case ErrorCodes.EXPIRED -> "The token has expired.";
            case ErrorCodes.EXPIRATION_MISSING -> "The token has no claim exp.";
            case ErrorCodes.NOT_YET_VALID -> "The token is not valid yet.";
            case ErrorCodes.ISSUER_INVALID, ErrorCodes.ISSUER_MISSING ->
                "The token's iss is not the server's --jwt-issuer.";
            default -> "The token is malformed, or is not signed with a key that the server accepts.";
        };
    }
}
