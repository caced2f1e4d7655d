package io.millrace.serve.http;

import io.javalin.http.Context;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes server-sent events. Writes block as long as the client does not read; the server's idle timeout ends a client
 * that has stopped reading altogether. Data must not hold line breaks.
 */
final class EventStream {

    static final String TYPE = "text/event-stream";

    private final OutputStream out;

    EventStream(OutputStream out) {
        this.out = out;
    }

    /** Sends the headers of a stream. */
    static ServletOutputStream open(Context context) throws IOException {
        HttpServletResponse response = context.res();
        response.setContentType(TYPE + ";charset=utf-8");
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("X-Accel-Buffering", "no");
        ServletOutputStream out = response.getOutputStream();
        out.flush();
        return out;
    }

    void event(String name, byte[] data) throws IOException {
        line("event: " + name + "\ndata: ");
        out.write(data);
        line("\n\n");
    }

    void event(String name, long id, byte[] data) throws IOException {
        line("id: " + id + "\n");
        event(name, data);
    }

    void heartbeat() throws IOException {
        line(": heartbeat\n\n");
        out.flush();
    }

    void flush() throws IOException {
        out.flush();
    }

    private void line(String text) throws IOException {

        out.write(text.getBytes(StandardCharsets.US_ASCII));
    }
}
