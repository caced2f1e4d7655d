package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.Hashing;
import io.millrace.data.MillraceException;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects that the changes of one key are in several partitions of a topic, as after partitions were added. Kafka orders events only within
 * a partition, so a reader that catches up can apply the older change last. A reader that keeps up gets them in the order of their arrival,
 * and is not checked. Safe for several readers.
 */
final class MovedKeys {
    /** The name of the table's property, after {@code properties.}, that turns the check off. */
    static final String PROPERTY = "millrace.check-key-partitions";

    /** Beyond this many keys, a sample of them is checked. */
    static final int MAX_KEYS = 1 << 18;

    private static final int FIRST_CAPACITY = 1 << 8;

    private final Set<String> topics = new TreeSet<>();

    // An open-addressing table from the hash of a key to its partition. The hash 0 marks a free slot.
    private long[] hashes = new long[0];
    private int[] partitions = new int[0];
    private int size;

    /** The sample has the hashes that begin with this many zero bits. */
    private int sampleBits;

    synchronized void add(Events events) {
        for (int event = 0; event < events.size(); event++) {
            String topic = events.partition().topic();
            int start = events.keyStart(event);
            int length = events.keySize(event);
            if (length > 0) {
                long hash = Hashing.hashBytes(events.keyArray(event), start, start + length) ^ topic.hashCode();
                if (!put(hash, events.partition().partition())) {
                    report(Set.of(topic));
                    return;
                }
            }
        }
    }

    /** Returns false if the key was in another partition. */
    private boolean put(long hash, int partition) {
        if (2 * size >= hashes.length) {
            makeRoom();
        }
        if (hash == 0 || Long.numberOfLeadingZeros(hash) < sampleBits) {
            return true;
        }
        int slot = (int) hash & (hashes.length - 1);
        while (hashes[slot] != 0 && hashes[slot] != hash) {
            slot = (slot + 1) & (hashes.length - 1);
        }
        if (hashes[slot] == 0) {
            hashes[slot] = hash;
            partitions[slot] = partition;
            size++;
        }
        return partitions[slot] == partition;
    }

    private void makeRoom() {
        long[] oldHashes = hashes;
        int[] oldPartitions = partitions;
        int capacity = Math.min(2 * MAX_KEYS, Math.max(FIRST_CAPACITY, 2 * oldHashes.length));
        if (capacity == oldHashes.length) {
            sampleBits++;
        }
        hashes = new long[capacity];
        partitions = new int[capacity];
        size = 0;
        for (int slot = 0; slot < oldHashes.length; slot++) {
            boolean unused = put(oldHashes[slot], oldPartitions[slot]);
        }
    }

    /** Frees the keys, when all readers have caught up. */
    synchronized void release() {
        if (hashes.length > 0) {
            hashes = new long[0];
            partitions = new int[0];
            size = 0;
        }
    }

    /** Adds topics in which a key has moved, such as those that were found before a restart. */
    synchronized void report(Set<String> found) {
        topics.addAll(found);
    }

    synchronized Set<String> topics() {
        return Set.copyOf(topics);
    }

    synchronized void requireNone(String table) {
        if (!topics.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "table " + table + " cannot be read in order: topic " + String.join(", ", topics)
                            + " has changes of one key in several partitions, and Kafka does not order these",
                    "This happens when partitions are added. Write the current rows to a new topic and read that, or accept it with '"
                            + ClientProperties.PREFIX + PROPERTY + "' = 'false'.",
                    null);
        }
    }
}
