package io.millrace.connect.kinesis;

import io.millrace.connect.TableOptions;
import io.millrace.data.MillraceException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * Which stream, and how to get there.
 *
 * @param name of the stream; for messages, and instead of the ARN where none is given
 * @param endpoint null: the region's own
 * @param credentials what follows {@code aws.credentials.}
 */
record StreamOptions(
        String table,
        String name,
        @Nullable String arn,
        String region,
        @Nullable URI endpoint,
        boolean trustsAll,
        Map<String, String> credentials) {
    private static final ConfigOption<String> ARN = text("stream.arn");

    /** As the connector had it before. */
    private static final ConfigOption<String> NAME = text("stream");

    private static final ConfigOption<String> REGION = text("aws.region");
    private static final ConfigOption<String> ENDPOINT = text("aws.endpoint");
    private static final ConfigOption<Boolean> TRUST_ALL =
            ConfigOptions.key("aws.trust.all.certificates").booleanType().defaultValue(false);
    private static final String CREDENTIALS = "aws.credentials.";
    private static final Pattern ARN_FORM = Pattern.compile("arn:[^:]+:kinesis:([^:]*):[^:]*:stream/(.+)");

    static ConfigOption<String> text(String key) {
        return ConfigOptions.key(key).stringType().noDefaultValue();
    }

    static StreamOptions read(TableOptions options) {
        Optional<String> arn = options.find(ARN);
        Optional<String> name = options.find(NAME);
        Optional<String> region = options.find(REGION);
        if (arn.isPresent()) {
            Matcher parts = ARN_FORM.matcher(arn.get());
            if (!parts.matches()) {
                throw options.wrong(
                        "'stream.arn' is '" + arn.get() + "', which is not the ARN of a stream",
                        "It looks like arn:aws:kinesis:us-east-1:012345678901:stream/orders.");
            }
            region = region.or(() -> Optional.of(parts.group(1)).filter(found -> !found.isEmpty()));
            name = Optional.of(parts.group(2));
        }
        return new StreamOptions(
                options.table().name(),
                name.orElseThrow(() -> options.wrong(
                        "option 'stream.arn' is missing",
                        "Name the stream, such as arn:aws:kinesis:us-east-1:012345678901:stream/orders.")),
                arn.orElse(null),
                region.orElseThrow(() ->
                        options.wrong("option 'aws.region' is missing", "Set the stream's region, such as us-east-1.")),
                options.find(ENDPOINT).map(text -> endpoint(text, options)).orElse(null),
                options.get(TRUST_ALL),
                credentials(options));
    }

    private static URI endpoint(String text, TableOptions options) {
        try {
            URI endpoint = URI.create(text.trim());
            if (endpoint.getHost() != null) {
                return endpoint;
            }
        } catch (IllegalArgumentException e) {
            throw noAddress(text, options);
        }
        throw noAddress(text, options);
    }

    private static MillraceException noAddress(String text, TableOptions options) {
        return options.wrong(
                "'aws.endpoint' is '" + text + "', which is not a valid URL", "Write it like https://HOST:PORT.");
    }

    private static Map<String, String> credentials(TableOptions options) {
        Map<String, String> given = options.allUnder(CREDENTIALS);
        for (String key : given.keySet()) {
            if (!Credentials.KEYS.contains(key.replaceFirst("^(role\\.provider\\.)+", ""))) {
                throw options.wrong(
                        "option '" + CREDENTIALS + key + "' is not known",
                        "There are: " + String.join(", ", Credentials.KEYS) + ".");
            }
        }
        return given;
    }

    /** For people. */
    String server() {
        return "the Kinesis stream '" + name + "' in " + region;
    }
}
