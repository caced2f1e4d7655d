package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.engine.graph.Routing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * The sending half of an exchange: what one instance of the sender has for each shard of the receiver in this epoch. Filled
 * by the sender's task, emptied a level later, each shard by its own task.
 *
 * <p>A batch of the sender falls apart into a few rows for every shard. They are copied once, behind those of the batches
 * before it, so that the receiver gets batches that are worth their overhead. These wait in a {@link BatchStore}.
 */
final class Outbox {
    /** Larger scratch arrays last for one epoch: a project has thousands of outboxes. */
    private static final int RETAINED_ROWS = 256;

    private final Routing routing;
    private final int depth;
    private final Parcel[] byShard;
    private final BatchQueue[] queues;

    /** By shard, what takes a full batch: its queue, unless rows are {@linkplain #forward forwarded}. */
    private final List<Consumer<Batch>> receivers;

    /** Whether a parcel may have rows that are not in its queue. */
    private boolean isCollecting;

    private boolean hasTruncation;

    private int[] hashes = {};
    private int[] shardOfRow = {};
    private int[] rows = {};

    /** @param depth how often its rows were divided by the same keys before; each time divides them in another way */
    Outbox(Routing routing, int shards, BatchStore store, int depth) {
        this.routing = routing;
        this.depth = depth;
        this.byShard = new Parcel[shards];
        this.queues = new BatchQueue[shards];
        Arrays.setAll(byShard, shard -> new Parcel());
        Arrays.setAll(queues, shard -> new BatchQueue(store));
        this.receivers = new ArrayList<>(List.of(queues));
    }

    /** From now on no batch waits here: each goes to this receiver, with its shard, as soon as it is full. */
    void forward(ObjIntConsumer<Batch> receiver) {
        IntStream.range(0, queues.length)
                .forEach(shard -> receivers.set(shard, batch -> receiver.accept(batch, shard)));
    }

    void add(Batch batch) {
        hasTruncation &= isCollecting;
        isCollecting = true;
        if (routing instanceof Routing.ByKey byKey) {
            int from = 0;
            for (int row = batch.nextTruncation(0); row >= 0; row = batch.nextTruncation(from)) {
                addByKey(batch, from, row, byKey.keys());
                addToAll(batch.gather(new int[] {row}, 1));
                hasTruncation = true;
                from = row + 1;
            }
            addByKey(batch, from, batch.size(), byKey.keys());
        } else if (routing instanceof Routing.Broadcast) {
            addToAll(batch);
        } else {
            byShard[0].add(batch, receivers.get(0));
        }
    }

    /** Adds a batch that an outbox in another process has made for a shard. */
    void addRouted(int shard, BatchStore.Held batch, boolean truncates) {
        boolean isFirst = Arrays.stream(queues).allMatch(BatchQueue::isEmpty);
        hasTruncation = truncates || (hasTruncation && !isFirst);
        queues[shard].add(batch);
    }

    private void addToAll(Batch batch) {
        for (int shard = 0; shard < byShard.length; shard++) {
            byShard[shard].add(batch, receivers.get(shard));
        }
    }

    private void addByKey(Batch batch, int from, int to, int[] keys) {
        if (to - from == batch.size()) {
            addByKey(batch, keys);
        } else if (to > from) {
            addByKey(batch.gather(IntStream.range(from, to).toArray(), to - from), keys);
        }
    }

    /** Whether what waits for a shard includes a row of kind {@link Batch#TRUNCATE}, which goes to every shard. */
    boolean hasTruncationFor(int shard) {
        return hasTruncation && hasRowsFor(shard);
    }

    /** The sender has no more rows in this epoch. Must precede all that receivers ask. */
    void finish() {
        for (int shard = 0; isCollecting && shard < byShard.length; shard++) {
            byShard[shard].finish(receivers.get(shard));
        }
        isCollecting = false;
        if (hashes.length > RETAINED_ROWS) {
            hashes = new int[0];
            shardOfRow = new int[0];
            rows = new int[0];
        }
    }

    /** Another hash of the same key for each depth, whose bits say nothing about those of the others. */
    static int rehash(int hash, int depth) {
        long mixed = (((long) depth << 32) + hash) * 0x9E37_79B9_7F4A_7C15L;
        return (int) (((mixed ^ (mixed >>> 32)) * 0xD6E8_FEB8_6659_FD93L) >>> 32);
    }

    private void addByKey(Batch batch, int[] keys) {
        int size = batch.size();
        if (hashes.length < size) {
            hashes = new int[size];
            shardOfRow = new int[size];
            rows = new int[size];
        }
        Hashing.hash(batch, keys, hashes);
        int[] starts = startsOfShards(size);
        int only = shardOfRow[0];
        if (starts[only + 1] - starts[only] == size) {
            byShard[only].add(batch, receivers.get(only));
            return;
        }
        orderByShard(size, starts);
        Batch hashed = batch.withKeyHashes(keys, hashes);
        for (int shard = 0; shard < byShard.length; shard++) {
            if (starts[shard + 1] > starts[shard]) {
                byShard[shard].add(hashed, rows, starts[shard], starts[shard + 1], receivers.get(shard));
            }
        }
    }

    // Loops over rows stand alone, so that the JIT compiles them early, small and without what is called around them.

    /** Finds the shard of each row; where in {@link #rows} the rows of each shard will start, and the last ones end. */
    private int[] startsOfShards(int size) {
        int shards = byShard.length;
        int[] starts = new int[shards + 1];
        for (int row = 0; row < size; row++) {
            int shard = Hashing.shardOf(depth == 0 ? hashes[row] : rehash(hashes[row], depth), shards);
            shardOfRow[row] = shard;
            starts[shard + 1]++;
        }
        for (int shard = 0; shard < shards; shard++) {
            starts[shard + 1] += starts[shard];
        }
        return starts;
    }

    private void orderByShard(int size, int[] starts) {
        int[] next = starts.clone();
        for (int row = 0; row < size; row++) {
            rows[next[shardOfRow[row]]++] = row;
        }
    }

    boolean hasRowsFor(int shard) {
        return !queues[shard].isEmpty();
    }

    long rowsFor(int shard) {
        return queues[shard].rows();
    }

    /** Hands over what there is for a shard, in the order in which it was sent, and forgets it. */
    void drain(int shard, Consumer<Batch> receiver) {
        queues[shard].drain(receiver);
    }

    /** Forgets what there is for a shard. */
    void clear(int shard) {
        queues[shard].clear();
    }
}
