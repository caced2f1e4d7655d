package io.millrace.app.edit;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.data.NearestName;
import io.millrace.kafka.InternalTopics;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.serve.log.ExactJson;
import io.millrace.sql.edit.Sequences;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sequences of a project. The compacted topic {@value InternalTopics#SEQUENCES} has, by name, a position that no given value has passed:
 * {@code {"value":32,"used":true}}. Values are reserved in blocks, which the broker flushes, so a crash only leaves a gap. Thread-safe.
 */
public final class StoredSequences implements Sequences, AutoCloseable {
    private static final int MIN_BLOCK = 32;
    private static final int MAX_BLOCK = 8_192;

    private final SequenceTopic topic;
    private final Map<String, SequenceOptions> defined = new HashMap<>();
    private final Map<String, Counter> counters = new HashMap<>();
    private boolean isLoaded;
    private boolean isClosed;

    /** @param isUsed false if the value is the next one */
    public record Position(long value, boolean isUsed) {
        static Position read(byte[] json) {
            JsonNode stored = ExactJson.tree(json);
            return new Position(
                    stored.required("value").asLong(), stored.required("used").asBoolean());
        }

        byte[] json() {
            return ("{\"value\":" + value + ",\"used\":" + isUsed + "}").getBytes(StandardCharsets.UTF_8);
        }

        public Position requireNext(String name, SequenceOptions options) {
            return next(options)
                    .orElseThrow(() -> new SqlFailure(
                            SqlState.SEQUENCE_EXHAUSTED,
                            "sequence \"" + name + "\" has reached its last value",
                            "Give it or its column a wider range."));
        }

        public Position requireWithin(String name, SequenceOptions options) {
            if (value < options.min() || value > options.max()) {
                throw new SqlFailure(
                        SqlState.OUT_OF_RANGE,
                        "value " + value + " is out of bounds for sequence \"" + name + "\" (" + options.min() + ".."
                                + options.max() + ")");
            }
            return this;
        }

        /** Empty at the end of a sequence that does not cycle. */
        Optional<Position> next(SequenceOptions options) {
            long step = isUsed ? options.increment() : 0;
            long sum = value + step;
            if (sum < value == step < 0 && sum >= options.min() && sum <= options.max()) {
                return Optional.of(new Position(sum, true));
            }
            return options.cycles()
                    ? Optional.of(new Position(options.increment() > 0 ? options.min() : options.max(), true))
                    : Optional.empty();
        }
    }

    private static final class Counter {
        Position position;
        int reserved;
        SequenceOptions reservedWith = SequenceOptions.NONE;
        int block = MIN_BLOCK / 2;
        long reservedNanos = System.nanoTime();

        Counter(Position position) {
            this.position = position;
        }
    }

    public StoredSequences(String bootstrapServers) {
        this.topic = new SequenceTopic(bootstrapServers);
    }

    /** @param keepsOthers whether those that the project lacks stay defined, as for a table whose old definition is still in effect */
    public synchronized void define(ProjectSchema project, boolean keepsOthers) {
        defined.keySet().removeIf(name -> !keepsOthers && !project.sequences().containsKey(name));
        project.sequences().forEach((name, sequence) -> defined.put(name, sequence.options()));
    }

    @Override
    public synchronized boolean exists(String name) {
        return defined.containsKey(name);
    }

    private SequenceOptions options(String name) {
        SequenceOptions options = defined.get(name);
        if (options == null) {
            throw unknown(name, defined.keySet());
        }
        return options;
    }

    public static SqlFailure unknown(String name, Set<String> names) {
        return new SqlFailure(
                SqlState.UNKNOWN_TABLE,
                "sequence \"" + name + "\" does not exist",
                NearestName.hint(name, names, "CREATE SEQUENCE defines one."));
    }

    @Override
    public synchronized long next(String name) {
        return next(name, options(name));
    }

    /** @param options may be those of a transaction that has altered it */
    public synchronized long next(String name, SequenceOptions options) {
        Counter counter = loaded().computeIfAbsent(name, first -> new Counter(new Position(options.start(), false)));
        Position next = counter.position.requireNext(name, options);
        if (counter.reserved == 0 || !options.equals(counter.reservedWith)) {
            boolean isBusy = System.nanoTime() - counter.reservedNanos < TimeUnit.SECONDS.toNanos(1);
            counter.block = isBusy ? Math.min(MAX_BLOCK, 2 * counter.block) : MIN_BLOCK;
            Position last = next;
            for (int i = 1; i < counter.block; i++) {
                last = last.next(options).orElse(last);
            }
            store(name, last);
            counter.reserved = counter.block;
            counter.reservedWith = options;
            counter.reservedNanos = System.nanoTime();
        }
        topic.requireLead();
        counter.reserved--;
        counter.position = next;
        return next.value;
    }

    @Override
    public synchronized void set(String name, long value, boolean isUsed) {
        move(name, new Position(value, isUsed).requireWithin(name, options(name)));
    }

    /** Has a sequence that was never used continue behind a value that its column already has. */
    public synchronized void startAfter(String name, LongSummaryStatistics stored) {
        SequenceOptions options = options(name);
        long last = options.increment() > 0 ? stored.getMax() : stored.getMin();
        if (stored.getCount() > 0
                && (options.increment() > 0 ? last >= options.start() : last <= options.start())
                && position(name) == null) {
            move(name, new Position(last, true));
        }
    }

    @Override
    public synchronized Optional<String> ownedBy(String table, String column) {
        return owned(table)
                .filter(name -> options(name).owningColumn().equals(column))
                .findFirst();
    }

    private Stream<String> owned(String table) {
        return defined.keySet().stream()
                .filter(name -> options(name).owningTable().equals(Optional.of(table)));
    }

    /** Null if it was never used. */
    public synchronized @Nullable Position position(String name) {
        Counter counter = loaded().get(name);
        return counter == null ? null : counter.position;
    }

    /** @param position null deletes it */
    public synchronized void move(String name, @Nullable Position position) {
        Optional.ofNullable(loaded().get(name)).ifPresent(counter -> counter.reserved = 0);
        store(name, position);
        counters.compute(name, (same, old) -> position == null ? null : new Counter(position));
    }

    private Map<String, Counter> loaded() {
        if (isClosed) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, "the server is stopping");
        } else if (!isLoaded) {
            topic.read().forEach((name, json) -> counters.put(name, new Counter(Position.read(json))));
            isLoaded = true;
        }
        return counters;
    }

    private void store(String name, @Nullable Position position) {
        topic.write(name, position == null ? null : position.json());
    }

    /** Gives the reserved values back, if the broker answers soon. */
    @Override
    public synchronized void close() {
        isClosed = true;
        topic.closeWith(counters.entrySet().stream()
                .filter(each -> each.getValue().reserved > 0)
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().position.json())));
    }
}
