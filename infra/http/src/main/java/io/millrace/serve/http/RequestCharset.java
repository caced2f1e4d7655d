package io.millrace.serve.http;

import io.javalin.http.Context;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The encoding that a request's Content-Type names. */
final class RequestCharset {
    private static final Pattern PARAMETER = Pattern.compile("(?i);\\s*charset=?([^;]*)");

    private RequestCharset() {}

    /** UTF-8 if it names none. This reads the header, because Jetty's {@code getContentType} throws on an unknown encoding. */
    static Charset of(Context context) {
        Matcher parameter = PARAMETER.matcher(Objects.requireNonNullElse(context.header("Content-Type"), ""));
        if (!parameter.find()) {
            return StandardCharsets.UTF_8;
        }
        String name = parameter.group(1).replace("\"", "").strip();
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw new ApiException(
                    415, "unsupported_charset", "The encoding '" + name + "' is not supported.", "Send it as UTF-8.");
        }
    }
}
