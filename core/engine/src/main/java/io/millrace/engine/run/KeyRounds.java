package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.Hashing;
import io.millrace.data.Limits;
import io.millrace.engine.graph.Routing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Divides rows into rounds with a bounded number of keys, for a receiver that holds something for each key until it has seen all its rows.
 * All rows of a key are in one round, in their order, so a round is like a shard of its own.
 *
 * <p>The first keys form the first round, and their rows pass at once. Only if there are too many do the rows of the others wait, in
 * partitions that are divided in the same way. Keys are told apart by their hashes, so the rounds are a function of the rows alone.
 */
final class KeyRounds {
    /** How many keys start a round. The others whose hashes are like one of theirs, about 3 %, join it. */
    static final int KEYS = 4 * Limits.EPOCH_ROWS;

    private static final int BITS_PER_KEY = 32;

    private final BatchStore store;
    private final int maxKeys;
    private final Runnable betweenRounds;

    /**
     * Rows with the same kind of key.
     *
     * @param rows hands over all of them, once
     */
    record Input(Routing.ByKey keys, Consumer<Consumer<Batch>> rows, Consumer<Batch> receiver) {}

    /** @param maxKeys a power of two */
    KeyRounds(BatchStore store, int maxKeys, Runnable betweenRounds) {
        this.store = store;
        this.maxKeys = maxKeys;
        this.betweenRounds = betweenRounds;
    }

    /** Within a round, the inputs follow each other. */
    void run(List<Input> inputs) {
        run(inputs, 1);
    }

    private void run(List<Input> inputs, int depth) {
        List<Outbox> waiting = passFirstRound(inputs, depth);
        for (int i = 0; i < Limits.SHARDS; i++) {
            int partition = i;
            if (waiting.stream().anyMatch(outbox -> outbox.hasRowsFor(partition))) {
                betweenRounds.run();
                List<Input> rest = new ArrayList<>();
                for (int input = 0; input < inputs.size(); input++) {
                    Input whole = inputs.get(input);
                    Outbox outbox = waiting.get(input);
                    rest.add(new Input(whole.keys(), each -> outbox.drain(partition, each), whole.receiver()));
                }
                run(rest, depth + 1);
            }
        }
    }

    private List<Outbox> passFirstRound(List<Input> inputs, int depth) {
        Round round = new Round(depth);
        List<Outbox> waiting = new ArrayList<>();
        for (Input input : inputs) {
            Outbox outbox = new Outbox(input.keys(), Limits.SHARDS, store, depth);
            input.rows().accept(batch -> round.divide(batch, input, outbox));
            outbox.finish();
            waiting.add(outbox);
        }
        return waiting;
    }

    private final class Round {
        private final int depth;
        private final BitSet members = new BitSet();
        private int memberCount;

        Round(int depth) {
            this.depth = depth;
        }

        void divide(Batch batch, Input input, Outbox waiting) {
            int size = batch.size();
            int[] hashes = new int[size];
            Hashing.hash(batch, input.keys().keys(), hashes);
            int[] now = new int[size];
            int[] later = new int[size];
            int nowCount = 0;
            int laterCount = 0;
            for (int row = 0; row < size; row++) {
                if (admits(hashes[row])) {
                    now[nowCount++] = row;
                } else {
                    later[laterCount++] = row;
                }
            }
            if (nowCount > 0) {
                input.receiver().accept(batch.gather(now, nowCount));
            }
            if (laterCount > 0) {
                waiting.add(batch.gather(later, laterCount));
            }
        }

        /** Once a hash is refused, no other is added, so all rows of a key get the same answer. */
        private boolean admits(int hash) {
            int bit = Outbox.rehash(hash, depth) & (maxKeys * BITS_PER_KEY - 1);
            if (members.get(bit)) {
                return true;
            } else if (memberCount == maxKeys) {
                return false;
            }
            members.set(bit);
            memberCount++;
            return true;
        }
    }
}
