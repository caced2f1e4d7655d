package io.millrace.connect;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import javax.net.ssl.SSLException;

/** Says why a web server has not answered. What Java's client says itself is often nothing, or holds the address with its secrets. */
public final class HttpFailure {
    private HttpFailure() {}

    /**
     * The reason, without the address.
     *
     * @param connectTimeout how long a connection could take
     * @param timeout how long an answer could
     */
    public static String reason(IOException failure, Duration connectTimeout, Duration timeout) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpConnectTimeoutException) {
                return "no connection within " + connectTimeout.toMillis() + " ms";
            }
            if (cause instanceof HttpTimeoutException) {
                return "no answer within " + timeout.toMillis() + " ms";
            }
            if (cause instanceof UnresolvedAddressException) {
                return "the server's name cannot be resolved";
            }
            if (cause instanceof SSLException) {
                return "no secure connection: check the server's certificate";
            }
        }
        return failure instanceof ConnectException ? "no connection" : "the connection was lost";
    }
}
