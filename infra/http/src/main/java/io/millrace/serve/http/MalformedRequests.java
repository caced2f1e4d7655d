package io.millrace.serve.http;

import io.millrace.base.Json;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/** Answers in the API's form of errors where Jetty refuses a request before any route sees it. */
final class MalformedRequests implements Request.Handler {
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        int status = response.getStatus();
        ApiException error = switch (status) {
            case HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431, HttpStatus.URI_TOO_LONG_414 ->
                new ApiException(
                        status,
                        "headers_too_large",
                        "The address and the headers have more than " + (HttpListener.MAX_HEADER_BYTES >> 10) + " KB.",
                        "Put fewer claims into the token, or send fewer cookies or filters.");
            case HttpStatus.INTERNAL_SERVER_ERROR_500, HttpStatus.SERVICE_UNAVAILABLE_503 ->
                ApiException.internal(status);
            default ->
                new ApiException(
                        status,
                        "malformed_request",
                        "This is not a valid HTTP request: "
                                + Objects.requireNonNullElse(
                                        request.getAttribute(ErrorHandler.ERROR_MESSAGE), HttpStatus.getMessage(status))
                                + ".",
                        "Check the address and the headers.");
        };
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, JsonResponses.TYPE);

        response.write(true, ByteBuffer.wrap(Json.bytes(error.body())), callback);
        return true;
    }
}
