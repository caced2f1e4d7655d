package io.millrace.connect.redis;

import io.millrace.connect.EpochThread;
import io.millrace.connect.Patience;
import io.millrace.connect.RefusedRows;
import io.millrace.connect.WrittenKeys;
import io.millrace.data.Batch;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DestinationWatch;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.Steps;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Writes rows as the values of their keys. The server does not remember epochs: after a crash some are written again, which leaves the same
 * values.
 */
final class RedisSink implements Sink {
    /** Keys that are written with one trip to the server. */
    private static final int PORTION = 1_000;

    private static final long CHECK_MILLIS = 5_000;

    private final RedisServer server;
    private final RedisKey key;
    private final ValueEncoders encoders;
    private final @Nullable Long ttlMillis;
    private final Patience patience;
    private final RefusedRows refused = new RefusedRows();
    private final RedisWriter keys;
    private final boolean mayCollide;
    private final int maxWriters;
    private final WrittenKeys owners;
    private @Nullable EpochThread<List<RedisChange>> thread;
    private volatile @Nullable DestinationWatch watch;
    private long checkedNanos = System.nanoTime();

    /** For rows that are refused; used by the thread only. */
    private final ValueEncoders.Writer letters;

    /** @param ttlMillis how long a value stays; null: for ever */
    RedisSink(RedisOptions options, RedisKey key, ValueEncoders encoders, @Nullable Long ttlMillis, int maxWriters) {
        this.maxWriters = maxWriters;
        this.server = new RedisServer(options);
        this.key = key;
        this.encoders = encoders;
        this.ttlMillis = ttlMillis;
        this.patience = server.whileRunning();
        this.letters = encoders.new Writer();
        this.keys = new RedisWriter(key, encoders);
        this.mayCollide = key.joined().mayCollide(key.types());
        this.owners = new WrittenKeys(options.table(), "ambiguous keys");
    }

    @Override
    public void open() throws InterruptedException {
        server.look();
        thread = new EpochThread<>("millrace-" + server.options().table() + "-redis", CHECK_MILLIS, this::write);
    }

    /** Only a single writer notices that two rows have the same key in Redis. */
    @Override
    public int maxWriters() {
        return mayCollide ? 1 : maxWriters;
    }

    /** Rows with a time to live are not written again, because those that have expired would return. */
    @Override
    public void watch(DestinationWatch newWatch) {
        if (ttlMillis == null) {
            server.identities().forEach(newWatch::identify);
            watch = newWatch;
        }
    }

    @Override
    public boolean recallsRows() {
        return mayCollide && ttlMillis == null;
    }

    @Override
    public void recall(Batch rows) {
        for (int row = 0; row < rows.size(); row++) {
            var unused = claim(rows, row);
        }
    }

    private boolean claim(Batch batch, int row) {
        List<String> parts = keys.keyParts(batch, row);
        String distinction = key.joined().distinction(parts);
        return distinction == null || owners.claim(key.of(parts), distinction, !Batch.isAddition(batch.rowKind(row)));
    }

    @Override
    public SinkWriter createWriter() {
        return new RedisWriter(key, encoders);
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        if (thread == null) {
            throw new IllegalStateException("the sink is not open");
        }
        List<RedisChange> changes = new ArrayList<>();
        for (StagedOutput output : staged) {
            RedisWriter.Changes written = (RedisWriter.Changes) output;
            for (RedisChange change : written.list()) {
                if (!mayCollide || claim(change.batch(), change.row())) {
                    changes.add(change);
                } else if (Batch.isAddition(change.batch().rowKind(change.row()))) {
                    refused.add(RefusedRows.letter(
                            change.batch(),
                            change.row(),
                            encoders.type(),
                            server.options().server(),
                            "another row has the same key in Redis; set '" + RedisKey.ESCAPE.key() + "' = 'true': "
                                    + new String(change.key(), StandardCharsets.UTF_8)));
                }
            }
            written.refused().forEach(refused::add);
        }
        return thread.add(changes);
    }

    /** Of each key only the newest change counts, so that one that has to wait never comes behind a newer one. */
    private void write(List<List<RedisChange>> epochs) throws InterruptedException {
        Map<ByteBuffer, RedisChange> newest = new LinkedHashMap<>();
        epochs.forEach(changes -> changes.forEach(change -> newest.put(ByteBuffer.wrap(change.key()), change)));
        List<RedisChange> all = List.copyOf(newest.values());
        for (int start = 0; start < all.size(); start += PORTION) {
            List<RedisChange> left = all.subList(start, Math.min(all.size(), start + PORTION));
            while (!left.isEmpty()) {
                left = attempt(left);
            }
        }
        DestinationWatch known = watch;
        if (known != null && System.nanoTime() - checkedNanos >= TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS)) {
            server.identities().forEach(known::identify);
            checkedNanos = System.nanoTime();
        }
    }

    /** Returns what has to be written again, after a pause. */
    private List<RedisChange> attempt(List<RedisChange> changes) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) { // the client does not heed it, and somebody else may write by now
            throw new InterruptedException("the sink was closed");
        }
        List<@Nullable JedisException> failures;
        try {
            failures = server.ask(pipeline -> {
                List<List<Response<?>>> answers = changes.stream()
                        .map(change -> change.send(pipeline, ttlMillis))
                        .toList();
                return () -> failures(answers);
            });
        } catch (JedisException e) {
            server.pause(patience, e);
            return changes;
        }
        Steps.done("values written");
        List<RedisChange> again = new ArrayList<>();
        JedisException reason = null;
        for (int i = 0; i < changes.size(); i++) {
            JedisException failure = failures.get(i);
            if (failure == null) {
                continue;
            }
            switch (RedisErrors.of(failure).fault()) {
                case RETRY -> {
                    again.add(changes.get(i));
                    reason = failure;
                }
                case USER -> throw server.refusal(failure);
                case ROW -> refuse(changes.get(i), failure);
            }
        }
        if (reason == null) {
            patience.answered();
        } else {
            server.close(); // it may have become a replica, and its name mean another one
            server.pause(patience, reason);
        }
        return again;
    }

    /** By change the first of its answers that is an error; null if there is none. */
    private static List<@Nullable JedisException> failures(List<List<Response<?>>> answers) {
        List<@Nullable JedisException> failures = new ArrayList<>();
        for (List<Response<?>> ofChange : answers) {
            JedisException failure = null;
            for (Response<?> answer : ofChange) {
                JedisException next = failure(answer);
                failure = failure == null ? next : failure;
            }
            failures.add(failure);
        }
        return failures;
    }

    private static @Nullable JedisException failure(Response<?> answer) {
        try {
            Object unused = answer.get();
            return null;
        } catch (JedisException e) {
            return e;
        } catch (IllegalStateException e) { // a node of the cluster has not answered
            return new JedisException("a node does not answer");
        }
    }

    private void refuse(RedisChange change, JedisException failure) {
        boolean isThere = Batch.isAddition(change.batch().rowKind(change.row()));
        refused.add(DeadLetter.refused(
                change.key(),
                isThere ? letters.json(change.batch(), change.row()) : change.key(),
                server.options().server(),
                "Redis refuses the row: " + failure.getMessage()));
    }

    @Override
    public List<DeadLetter> takeRefused() {
        return refused.take();
    }

    @Override
    public @Nullable String waitingFor() {
        return patience.waitingFor();
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.close();
        }
        owners.close();
        server.close();
    }
}
