package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams any number of rows as CSV, through a buffer of fixed size.
 *
 * <p>A failure before the first buffer is sent is an ordinary error response. After that, the status cannot change, so the response is
 * aborted without its last chunk, which HTTP clients report as an error.
 */
final class CsvDownloads {
    /** The value of {@code limit} that asks for a download. */
    static final String ALL = "all";

    private static final Logger LOG = LoggerFactory.getLogger(CsvDownloads.class);
    private static final int BUFFER_CHARS = 64 << 10;

    /** Each holds a server thread and a snapshot for as long as its client reads. */
    private static final int MAX_RUNNING = 8;

    private final Semaphore running = new Semaphore(MAX_RUNNING);

    /** @throws ApiException if a request with the limit {@link #ALL} has not asked for CSV */
    static void requireCsv(boolean isCsv) {
        if (!isCsv) {
            throw new ApiException(
                    400, "malformed_parameter", "The limit 'all' is supported only for CSV.", "Add format=csv.");
        }
    }

    /** @param producer starts the download, and then adds all rows */
    void send(Context context, Consumer<Download> producer) {
        if (context.protocol().equals("HTTP/1.0")) {
            throw new ApiException(
                    400,
                    "bad_request",
                    "The limit 'all' requires HTTP/1.1, because HTTP/1.0 cannot report an incomplete download.",
                    "Configure the client or proxy for HTTP/1.1; in nginx, set proxy_http_version 1.1.");
        }
        if (!running.tryAcquire()) {
            context.header("Retry-After", "5");
            throw new ApiException(
                    503,
                    "too_many_streams",
                    MAX_RUNNING + " downloads are running already.",
                    "Try again when one has finished.");
        }
        Download download = new Download(context);
        try {
            producer.accept(download);
            download.flush();
        } catch (RuntimeException | Error e) {
            if (!download.isCommitted) {
                throw e;
            }
            download.abort(e);
        } finally {
            running.release();
        }
    }

    /** One response. Writes block while the client does not read; the server's idle timeout ends a client that has stopped. */
    static final class Download {
        private final Context context;
        private final CsvResponses csv;
        private final StringBuilder buffer = new StringBuilder();
        private boolean isCommitted;
        private boolean isClientGone;

        private Download(Context context) {
            this.context = context;
            this.csv = CsvResponses.of(context);
        }

        /** Returns whether rows are wanted, which they are not for HEAD. */
        boolean start(List<String> columns, List<String> warnings) {
            warnings.forEach(warning -> TableRoutes.warn(context, warning));
            if (context.method().equals(HandlerType.HEAD)) {
                commit();
                return false;
            }
            buffer.append(csv.header(columns));
            return true;
        }

        void add(Stream<JsonNode> row) {
            buffer.append(csv.line(row));
            if (buffer.length() >= BUFFER_CHARS) {
                flush();
            }
        }

        private void commit() {
            isCommitted = true;
            context.contentType(CsvResponses.CONTENT_TYPE)
                    .header("Cache-Control", "no-store")
                    // Otherwise Jetty ends the body by closing the connection if the client has sent "Connection:
                    // close",
                    // as Python's urllib does, and an aborted download would look complete.
                    .header("Transfer-Encoding", "chunked");
        }

        private void flush() {
            if (!isCommitted) {
                commit();
            }
            try {
                context.res().getOutputStream().write(buffer.toString().getBytes(StandardCharsets.UTF_8));
                context.res().flushBuffer();
                buffer.setLength(0);
            } catch (IOException e) {
                isClientGone = true;
                throw new UncheckedIOException(e);
            }
        }

        private void abort(Throwable failure) {
            if (!isClientGone) {
                boolean isForUsers = failure instanceof ApiException || failure instanceof MillraceException;
                String reason = isForUsers ? String.valueOf(failure.getMessage()) : "The server's log says why.";
                if (!isForUsers) {
                    LOG.error("Download failed: {} {}", context.method(), context.path(), failure);
                }
                // The quote stays open, so that a CSV parser also rejects a file that was saved despite the error.
                // The reason may quote a value, which must not start a cell of its own.
                buffer.append("\"ERROR: This download is incomplete. ").append(reason.replaceAll("[\",;\\s]+", " "));
                try {
                    flush();
                } catch (UncheckedIOException e) {
                    failure.addSuppressed(e);
                }
            }
            ServletContextRequest.getServletContextRequest(context.req())
                    .getServletChannel()
                    .abort(failure);
        }
    }
}
