package io.millrace.app.mcp;

import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.server.transport.StdioServerTransportProvider;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpServerSession;
import io.modelcontextprotocol.spec.McpServerTransport;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The SDK's stdio transport, extended to tell when and why its session ends, and to take responses from many threads. */
final class StdioTransport extends StdioServerTransportProvider {
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Input input;

    StdioTransport(McpJsonMapper json, InputStream in, OutputStream out) {
        this(json, new Input(in), out);
    }

    private StdioTransport(McpJsonMapper json, Input input, OutputStream out) {
        super(json, input, out);
        this.input = input;
    }

    /** Waits for the end of the session. Returns true if the client closed it, and false if it sent an invalid message. */
    boolean awaitEnd() throws InterruptedException {
        closed.await();
        return input.hasEnded;
    }

    @Override
    public void setSessionFactory(McpServerSession.Factory factory) {
        super.setSessionFactory(transport -> factory.create(new McpServerTransport() {
            @Override
            public Mono<Void> sendMessage(McpSchema.JSONRPCMessage message) {
                return Mono.defer(() -> Mono.fromFuture(enqueue(transport, message)));
            }

            @Override
            public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
                return transport.unmarshalFrom(data, type);
            }

            @Override
            public Mono<Void> closeGracefully() {
                return transport.closeGracefully().doOnTerminate(closed::countDown);
            }

            @Override
            public void close() {
                transport.close();
                closed.countDown();
            }
        }));
    }

    /** One at a time: the SDK ends the session if a thread waits for more than 100 ms while another one enqueues. */
    private synchronized CompletableFuture<@Nullable Void> enqueue(
            McpServerTransport transport, McpSchema.JSONRPCMessage message) {
        return transport.sendMessage(message).toFuture();
    }

    private static final class Input extends FilterInputStream {
        volatile boolean hasEnded;

        Input(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            hasEnded = count < 0;
            return count;
        }
    }
}
