package io.millrace.connect.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * Where a provider puts the HMAC of a request, and what it covers.
 *
 * @param signature finds each signature in the header, as its first group
 * @param preamble what is signed before the body, with {@code {id}} and {@code {timestamp}}
 */
record SignatureScheme(
        String algorithm,
        String header,
        Pattern signature,
        Encoding encoding,
        String preamble,
        Field timestamp,
        Field id) {
    static final String TIMESTAMP = "{timestamp}";
    static final String ID = "{id}";

    private static final String BODY = "{body}";
    private static final String SHA256 = "HmacSHA256";
    private static final Pattern STRIPE_TIME = Pattern.compile("(?:^|,) *t=([^,]*)");

    enum Preset {
        STRIPE,
        GITHUB,
        STANDARD,
        HMAC
    }

    enum Encoding {
        HEX,
        BASE64
    }

    enum Hash {
        SHA1,
        SHA256,
        SHA512
    }

    /** A value of a request; {@link #NONE} if the scheme lacks it. */
    record Field(String description, BiFunction<Map<String, String>, byte[], Optional<String>> reader) {
        static final Field NONE = new Field("", (headers, body) -> Optional.empty());

        static Field header(String name) {
            return new Field(
                    "header " + name,
                    (headers, body) -> Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT))));
        }

        /** @param path names with dots between them */
        static Field json(String path) {
            return new Field("JSON field " + path, (headers, body) -> {
                try {
                    return Optional.of(Json.mapper().readTree(body).at("/" + path.replace('.', '/')))
                            .filter(value -> value.isTextual() || value.isIntegralNumber())
                            .map(JsonNode::asText);
                } catch (IOException e) {
                    return Optional.empty();
                }
            });
        }

        boolean exists() {
            return !description.isEmpty();
        }

        /** Empty if the request lacks it. */
        String of(Map<String, String> headers, byte[] body) {
            return reader.apply(headers, body).orElse("");
        }
    }

    static SignatureScheme of(Preset preset, TableOptions options) {
        return switch (preset) {
            case STRIPE ->
                new SignatureScheme(
                        SHA256,
                        "Stripe-Signature",
                        Pattern.compile("(?:^|,) *v1=([^,]*)"),
                        Encoding.HEX,
                        "{timestamp}.",
                        new Field(
                                "t= in the header Stripe-Signature",
                                (headers, body) -> STRIPE_TIME
                                        .matcher(headers.getOrDefault("stripe-signature", ""))
                                        .results()
                                        .map(found -> found.group(1))
                                        .findFirst()),
                        Field.json("id"));
            case GITHUB ->
                new SignatureScheme(
                        SHA256,
                        "X-Hub-Signature-256",
                        after("sha256="),
                        Encoding.HEX,
                        "",
                        Field.NONE,
                        Field.header("X-GitHub-Delivery"));
            case STANDARD ->
                new SignatureScheme(
                        SHA256,
                        "webhook-signature",
                        Pattern.compile("(?:^| )v1,(\\S*)"),
                        Encoding.BASE64,
                        "{id}.{timestamp}.",
                        Field.header("webhook-timestamp"),
                        Field.header("webhook-id"));
            case HMAC -> general(options);
        };
    }

    private static SignatureScheme general(TableOptions options) {
        Field timestamp =
                options.find(text("timestamp.header")).map(Field::header).orElse(Field.NONE);
        Optional<Field> inHeader = options.find(text("id.header")).map(Field::header);
        Optional<Field> inBody = options.find(text("id.field")).map(Field::json);
        String payload =
                options.find(text("signature.payload")).orElse(timestamp.exists() ? TIMESTAMP + "." + BODY : BODY);
        if (inHeader.isPresent() && inBody.isPresent()) {
            throw options.wrong("'id.header' and 'id.field' are both given", "Remove one of them.");
        } else if (!payload.endsWith(BODY)
                || payload.contains(TIMESTAMP) != timestamp.exists()
                || (payload.contains(ID) && inHeader.isEmpty())) {
            throw options.wrong(
                    "'signature.payload' is '" + payload + "'",
                    "It ends with {body}, has {timestamp} exactly if there is a 'timestamp.header', and {id} only with an 'id.header'.");
        }
        return new SignatureScheme(
                "Hmac"
                        + options.get(ConfigOptions.key("signature.algorithm")
                                .enumType(Hash.class)
                                .defaultValue(Hash.SHA256)),
                options.get(text("signature.header")),
                after(options.find(text("signature.prefix")).orElse("")),
                options.get(ConfigOptions.key("signature.encoding")
                        .enumType(Encoding.class)
                        .defaultValue(Encoding.HEX)),
                payload.substring(0, payload.length() - BODY.length()),
                timestamp,
                inHeader.or(() -> inBody).orElse(Field.NONE));
    }

    static ConfigOption<String> text(String key) {
        return ConfigOptions.key(key).stringType().noDefaultValue();
    }

    private static Pattern after(String prefix) {
        return Pattern.compile("^" + Pattern.quote(prefix) + "(.*)");
    }
}
