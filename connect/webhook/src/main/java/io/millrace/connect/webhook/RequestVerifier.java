package io.millrace.connect.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.TableOptions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;

/** Checks the signature and the timestamp of a request. Thread-safe. */
final class RequestVerifier {
    static final ConfigOption<String> SECRET = SignatureScheme.text("secret");

    private static final ConfigOption<String> PREVIOUS_SECRET = SignatureScheme.text("previous-secret");
    private static final ConfigOption<SignatureScheme.Preset> SIGNATURE = ConfigOptions.key("signature")
            .enumType(SignatureScheme.Preset.class)
            .noDefaultValue();
    private static final ConfigOption<Duration> TOLERANCE =
            ConfigOptions.key("timestamp.tolerance").durationType().defaultValue(Duration.ofMinutes(5));

    private final SignatureScheme.Preset preset;
    private final SignatureScheme scheme;
    private final List<SecretKeySpec> keys = new ArrayList<>();
    private final Duration tolerance;

    RequestVerifier(TableOptions options) {
        preset = options.get(SIGNATURE);
        scheme = SignatureScheme.of(preset, options);
        tolerance = scheme.timestamp().exists() ? options.get(TOLERANCE) : Duration.ZERO;
        for (String secret : Stream.concat(Stream.of(options.get(SECRET)), options.find(PREVIOUS_SECRET).stream())
                .toList()) {
            byte[] key = preset == SignatureScheme.Preset.STANDARD
                    ? decode(secret.replaceFirst("^whsec_", ""), SignatureScheme.Encoding.BASE64)
                    : secret.getBytes(UTF_8);
            if (key.length == 0) {
                throw options.wrong(
                        "a secret is empty or malformed",
                        "Copy it from the provider. One of Standard Webhooks is whsec_ and Base64.");
            }
            keys.add(new SecretKeySpec(key, scheme.algorithm()));
        }
    }

    SignatureScheme scheme() {
        return scheme;
    }

    /** GitHub sends up to 25 MB and does not retry, so it gets nearly the size of the largest event. */
    MemorySize defaultMaxBodySize() {
        return MemorySize.ofMebiBytes(preset == SignatureScheme.Preset.GITHUB ? 15 : 1);
    }

    /** The headers under the names of the scheme. Svix signs as Standard Webhooks do, but has its own prefix. */
    Map<String, String> withStandardNames(Map<String, String> headers) {
        if (preset != SignatureScheme.Preset.STANDARD || headers.containsKey(scheme.header())) {
            return headers;
        }
        Map<String, String> renamed = new HashMap<>(headers);
        for (String part : List.of("id", "timestamp", "signature")) {
            Optional.ofNullable(headers.get("svix-" + part)).ifPresent(value -> renamed.put("webhook-" + part, value));
        }
        return renamed;
    }

    /** Why a request is refused; empty if it is authentic and recent. */
    Optional<String> refusal(Map<String, String> headers, byte[] body, Instant now) {
        String header = headers.get(scheme.header().toLowerCase(Locale.ROOT));
        String timestamp = scheme.timestamp().of(headers, body);
        if (header == null) {
            return Optional.of("The request has no header " + scheme.header() + ".");
        } else if (scheme.timestamp().exists() && !timestamp.matches("\\d{1,12}")) {
            return Optional.of("The request has no " + scheme.timestamp().description() + " with seconds since 1970.");
        }
        String preamble = scheme.preamble().replace(SignatureScheme.TIMESTAMP, timestamp);
        if (preamble.contains(SignatureScheme.ID)) {
            preamble = preamble.replace(SignatureScheme.ID, scheme.id().of(headers, body));
        }
        if (!isSigned(header, preamble, body)) {
            return Optional.of("The signature does not match the request.");
        }
        return scheme.timestamp().exists()
                        && Math.abs(now.getEpochSecond() - Long.parseLong(timestamp)) > tolerance.toSeconds()
                ? Optional.of("The request's timestamp is more than " + tolerance.toSeconds()
                        + " seconds from the server's time.")
                : Optional.empty();
    }

    private boolean isSigned(String header, String preamble, byte[] body) {
        return keys.stream()
                .map(key -> sign(key, preamble, body))
                .anyMatch(expected -> scheme.signature()
                        .matcher(header)
                        .results()
                        .anyMatch(given -> MessageDigest.isEqual(
                                expected, decode(given.group(1).strip(), scheme.encoding()))));
    }

    private static byte[] sign(SecretKeySpec key, String preamble, byte[] body) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            mac.update(preamble.getBytes(UTF_8));
            return mac.doFinal(body);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JDK lacks " + key.getAlgorithm(), e);
        }
    }

    /** Empty if the text is malformed. */
    private static byte[] decode(String text, SignatureScheme.Encoding encoding) {
        try {
            return encoding == SignatureScheme.Encoding.HEX
                    ? HexFormat.of().parseHex(text)
                    : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            return new byte[0];
        }
    }
}
