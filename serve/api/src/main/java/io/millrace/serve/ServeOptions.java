package io.millrace.serve;

import io.millrace.serve.http.HttpAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the serving process starts.
 *
 * @param address where the page and the API are reached, and by whom
 * @param bootstrapServers where the Kafka log is
 * @param clientProperties added to the settings of every Kafka client, for example security settings
 * @param maxBodyBytes the largest body of a request
 * @param maxEventBytes the largest single event; the topic's own {@code max.message.bytes} holds beside it
 * @param streams clients that may hold a change stream open at once
 * @param queuedChanges changes that may wait for one slow client before it is dropped
 * @param heartbeatMillis how often a quiet stream of changes says that it lives
 * @param tableBytes a memory budget for served tables alone; {@link #PROCESS_BUDGET} to share that of the process
 * @param tableFolder where tables keep their checkpoints and the rows that do not stay in memory; null for no
 *     checkpoints and temporary files
 */
public record ServeOptions(
        HttpAddress address,
        String bootstrapServers,
        Map<String, String> clientProperties,
        int maxBodyBytes,
        int maxEventBytes,
        int streams,
        int queuedChanges,
        long heartbeatMillis,
        long tableBytes,
        @Nullable Path tableFolder) {

    public static final long PROCESS_BUDGET = Long.MAX_VALUE;

    public ServeOptions {
        clientProperties = Map.copyOf(clientProperties);
        if (maxBodyBytes < 1
                || maxEventBytes < 1
                || streams < 1
                || queuedChanges < 1
                || heartbeatMillis < 1
                || tableBytes < 1) {
            throw new IllegalArgumentException("Limits must be positive: maxBodyBytes=" + maxBodyBytes
                    + " maxEventBytes=" + maxEventBytes + " streams=" + streams + " queuedChanges=" + queuedChanges
                    + " heartbeatMillis=" + heartbeatMillis + " tableBytes=" + tableBytes);
        }
    }

    /** {@code 127.0.0.1:8080} over the log at {@code bootstrapServers}. */
    public static ServeOptions of(String bootstrapServers) {
        return new ServeOptions(
                HttpAddress.onThisMachine(8080),
                bootstrapServers,
                Map.of(),
                16 << 20,
                1_000_000,
                10_000,
                16_384,
                15_000,
                PROCESS_BUDGET,
                null);
    }

    /** At another address of this machine, for everybody who reaches it. */
    public ServeOptions withAddress(String host, int port) {
        return withAddress(new HttpAddress(host, port, Set.of(), null));
    }

    public ServeOptions withAddress(HttpAddress newAddress) {
        return new ServeOptions(
                newAddress,
                bootstrapServers,
                clientProperties,
                maxBodyBytes,
                maxEventBytes,
                streams,
                queuedChanges,
                heartbeatMillis,
                tableBytes,
                tableFolder);
    }

    /** Several processes may be given the same folder; each keeps files of its own in it. */
    public ServeOptions withTableFolder(@Nullable Path folder) {
        return new ServeOptions(
                address,
                bootstrapServers,
                clientProperties,
                maxBodyBytes,
                maxEventBytes,
                streams,
                queuedChanges,
                heartbeatMillis,
                tableBytes,
                folder);
    }
}
