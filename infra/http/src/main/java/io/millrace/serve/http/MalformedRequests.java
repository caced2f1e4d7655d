package io.millrace.serve.http;

import io.millrace.base.Json;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.jspecify.annotations.Nullable;

/** Answers in the API's form of errors where Jetty refuses a request before any route sees it. */
final class MalformedRequests extends ErrorHandler {
    @Override
    public ByteBuffer badMessageError(int status, @Nullable String reason, HttpFields.Mutable fields) {
        ApiException error = status == HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431
                        || status == HttpStatus.URI_TOO_LONG_414
                ? new ApiException(
                        status,
                        "headers_too_large",
                        "The address and the headers have more than " + (HttpListener.MAX_HEADER_BYTES >> 10) + " KB.",
                        "Put fewer claims into the token, or send fewer cookies or filters.")
                : new ApiException(
                        status,
                        "malformed_request",
                        "This is not a valid HTTP request: "
                                + Objects.requireNonNullElse(reason, HttpStatus.getMessage(status)) + ".",
                        "Check the address and the headers.");
        fields.put(HttpHeader.CONTENT_TYPE, "application/json");
        return ByteBuffer.wrap(
                Json.mapper().valueToTree(error.body()).toString().getBytes(StandardCharsets.UTF_8));
    }
}
