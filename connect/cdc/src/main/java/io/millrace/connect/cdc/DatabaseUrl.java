package io.millrace.connect.cdc;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a URL such as {@code postgresql://USER:PASSWORD@HOST:PORT/DATABASE?sslmode=require}. */
final class DatabaseUrl {
    /** {@link URI} finds no host in a name with an underscore, as containers have them. */
    private static final Pattern AUTHORITY = Pattern.compile("([^:]+)(?::(.*))?@(\\[.+]|[^:@]+)(?::(\\d{1,5}))?");

    private DatabaseUrl() {}

    /** @param parameters the option for each parameter that the URL may have */
    static Map<String, String> options(URI url, String connector, int defaultPort, Map<String, String> parameters) {
        Matcher parts = AUTHORITY.matcher(Objects.requireNonNullElse(url.getRawAuthority(), ""));
        if (!parts.matches() || url.getPath().length() < 2) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The URL lacks a user, a host or a database",
                    "Write " + url.getScheme() + "://USER@HOST:PORT/DATABASE.",
                    null);
        }
        Map<String, String> options = new LinkedHashMap<>();
        options.put("connector", connector);
        options.put(DatabaseOptions.HOSTNAME.key(), parts.group(3));
        options.put("port", Objects.requireNonNullElse(parts.group(4), Integer.toString(defaultPort)));
        options.put(DatabaseOptions.DATABASE.key(), url.getPath().substring(1));
        options.put(DatabaseOptions.USERNAME.key(), decoded(parts.group(1)));
        if (parts.group(2) != null) {
            options.put(DatabaseOptions.PASSWORD.key(), decoded(parts.group(2)));
        }
        for (String parameter :
                url.getRawQuery() == null ? new String[0] : url.getRawQuery().split("&")) {
            String[] pair = parameter.split("=", 2);
            String option = parameters.get(pair[0]);
            if (option == null || pair.length < 2) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "The URL's parameter '" + pair[0] + "' is not supported, or has no value",
                        "It can have " + String.join(", ", new TreeSet<>(parameters.keySet())) + ".",
                        null);
            }
            options.put(option, decoded(pair[1]));
        }
        options.put(DatabaseOptions.COLUMNS.key(), DatabaseOptions.READ_COLUMNS);
        return options;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
