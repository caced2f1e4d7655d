package io.millrace.app.flink;

import io.millrace.connect.kafka.DeadLetterTopic;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.kafka.shaded.org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of one run on Flink. Flink makes the parts that decode events itself and knows nothing but options, so they
 * find the run by an id among them.
 *
 * <p>Thread-safe.
 */
public final class FlinkLetters implements AutoCloseable {
    /** A setting of the Kafka clients of a run: which run it is. */
    static final String RUN = "millrace.run";

    /** Begins the id of runs on a cluster, where nobody has made this object: it is made when the id is met first. */
    private static final String ON_CLUSTER = "cluster ";

    private static final String SERVERS = "bootstrap.servers";

    private static final Map<String, FlinkLetters> RUNS = new ConcurrentHashMap<>();

    private final String run;
    private final DeadLetters keeper;
    private final List<RecentEvents> readers = new CopyOnWriteArrayList<>();
    private long count;

    /** @param keeper where the letters go; closed with this */
    public FlinkLetters(DeadLetters keeper) {
        this(UUID.randomUUID().toString(), keeper);
        RUNS.put(run, this);
    }

    private FlinkLetters(String run, DeadLetters keeper) {
        this.run = run;
        this.keeper = keeper;
    }

    /** The id of a run on a cluster; its letters go to the log. */
    static String onCluster(String pipeline, String bootstrapServers) {
        return ON_CLUSTER + bootstrapServers + " " + pipeline;
    }

    static @Nullable FlinkLetters ofRun(String run) {
        return RUNS.get(run);
    }

    /** @param settings of a Kafka client of the run; on a cluster, the letters come in to the same brokers in the same way */
    static @Nullable FlinkLetters ofClient(Map<String, ?> settings) {
        Object run = settings.get(RUN);
        if (run == null) {
            return null;
        }
        String id = run.toString();
        return id.startsWith(ON_CLUSTER) ? RUNS.computeIfAbsent(id, added -> toLog(added, settings)) : RUNS.get(id);
    }

    private static FlinkLetters toLog(String id, Map<String, ?> settings) {
        String[] parts = id.split(" ", 3);
        Map<String, String> properties = new HashMap<>();
        if (parts[1].equals(settings.get(SERVERS))) {
            settings.forEach((name, value) -> {
                if (BrokerLogins.isOfLogin(name)) {
                    properties.put(name, String.valueOf(value));
                }
            });
        }
        properties.put(SERVERS, parts[1]);
        return new FlinkLetters(id, new DeadLetterTopic(properties, DeadLetterTopic.DEFAULT_TOPIC, parts[2]));
    }

    String run() {
        return run;
    }

    void add(RecentEvents reader) {
        readers.add(reader);
    }

    /** The last reader on a machine of a cluster ends these letters: nobody else would. */
    void remove(RecentEvents reader) {
        readers.remove(reader);
        if (run.startsWith(ON_CLUSTER) && readers.isEmpty()) {
            close();
        }
    }

    /** How many events could not be used. */
    public synchronized long count() {
        return count;
    }

    /**
     * Keeps an event.
     *
     * @param part its value or key, the very bytes that Kafka's client gave
     */
    synchronized void accept(byte[] part, String reason) {
        try {
            keeper.accept(List.of(letter(part, reason)));
            count++;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "A dead letter cannot be written: " + e.getMessage(), null, e);
        }
    }

    private DeadLetter letter(byte[] part, String reason) {
        for (RecentEvents reader : readers) {
            ConsumerRecord<byte[], byte[]> event = reader.find(part);
            if (event != null) {
                byte[] value = event.value() == null ? new byte[0] : event.value();
                return new DeadLetter(
                        event.key(),
                        value,
                        event.topic(),
                        event.partition(),
                        event.offset(),
                        event.timestamp(),
                        reason);
            }
        }
        return new DeadLetter(part, "", -1, -1, Long.MIN_VALUE, reason);
    }

    @Override
    public void close() {
        RUNS.remove(run);
        keeper.close();
    }
}
