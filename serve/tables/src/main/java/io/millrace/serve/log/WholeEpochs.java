package io.millrace.serve.log;

import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.TopicCount;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableRecord;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds rows back until all of their transaction has been read, from every partition of every table, and then applies them at one
 * moment. The records of a partition are always applied in their order.
 *
 * <p>Counting fails where the log has compacted rows away. So a table that is being loaded takes its rows as they come, and a
 * transaction that stays incomplete is let through once its topics have been read to their ends.
 */
final class WholeEpochs {
    private final Function<Collection<String>, CompletableFuture<Void>> readToEnd;
    private final Executor later;

    private final Map<String, Followed> byTopic = new HashMap<>();
    private final Map<String, TreeMap<Long, Transaction>> openByWriter = new HashMap<>();
    private final Map<String, EpochHeader> newestByTopic = new HashMap<>();
    private boolean isWatching;

    private static final class Followed {
        final ServedTable table;
        final Map<Integer, Deque<Held>> partitions = new HashMap<>();

        /** By writer, the epoch up to which rows are not held back. */
        final Map<String, Long> passed = new HashMap<>();

        boolean isLoading = true;

        Followed(ServedTable table) {
            this.table = table;
        }

        boolean hasPassed(String writer, long epoch) {
            return epoch <= passed.getOrDefault(writer, -1L);
        }
    }

    /** @param transaction null if the record waits only for those before it */
    private record Held(
            long offset, Runnable change, @Nullable Transaction transaction) {}

    /** What has been read of a transaction for one table. */
    private static final class Part {
        final Map<Integer, Long> lastOffsets = new HashMap<>();
        long rows;
    }

    private static final class Transaction {
        final Map<Followed, Part> parts = new LinkedHashMap<>();
        final CompletableFuture<Void> applied = new CompletableFuture<>();
        EpochHeader mark;

        Transaction(EpochHeader mark) {
            this.mark = mark;
        }
    }

    /**
     * @param readToEnd done when all that is in some topics now has been handed over
     * @param later runs something on another thread, after longer than a transaction usually takes to arrive
     */
    WholeEpochs(Function<Collection<String>, CompletableFuture<Void>> readToEnd, Executor later) {
        this.readToEnd = readToEnd;
        this.later = later;
    }

    synchronized void add(ServedTable table) {
        byTopic.put(table.descriptor().topic(), new Followed(table));
    }

    synchronized void remove(ServedTable table) {
        byTopic.remove(table.descriptor().topic());
        List.copyOf(openByWriter.keySet()).forEach(writer -> applyComplete(writer, -1));
    }

    @SuppressWarnings("ReferenceEquality") // a table that was removed and registered again is another one
    private @Nullable Followed followed(ServedTable table) {
        Followed followed = byTopic.get(table.descriptor().topic());
        return followed != null && followed.table == table ? followed : null;
    }

    /** The table has what its topic had at first. It may have a part of later epochs, whose rest is read next. */
    synchronized void loaded(ServedTable table) {
        Followed followed = followed(table);
        table.loaded();
        if (followed == null) {
            return;
        }
        followed.isLoading = false;
        EpochHeader newest = newestByTopic.get(table.descriptor().topic());
        table.setEpoch(newest == null ? null : newest.epoch());
        if (followed.passed.isEmpty()) {
            table.settled();
        } else {
            var unused = current(List.of(table.descriptor().topic())).thenRun(table::settled);
        }
    }

    /** Done when readers see all that is in these topics now. */
    CompletableFuture<Void> current(Collection<String> topics) {
        return readToEnd
                .apply(topics)
                .thenCompose(read -> CompletableFuture.allOf(
                        open().stream().map(transaction -> transaction.applied).toArray(CompletableFuture<?>[]::new)));
    }

    private synchronized List<Transaction> open() {
        return openByWriter.values().stream()
                .flatMap(open -> open.values().stream())
                .toList();
    }

    synchronized void accept(ServedTable table, TableRecord record, @Nullable EpochHeader mark) {
        Followed followed = followed(table);
        if (followed == null) {
            return;
        }
        Deque<Held> held = followed.partitions.computeIfAbsent(record.partition(), partition -> new ArrayDeque<>());
        if (mark == null || followed.isLoading || followed.hasPassed(mark.writer(), mark.epoch())) {
            notePassed(followed, mark);
            held.add(new Held(record.offset(), table.prepare(record), null));
            applyUpTo(held, -1);
            return;
        }
        Transaction transaction = openByWriter
                .computeIfAbsent(mark.writer(), writer -> new TreeMap<>())
                .computeIfAbsent(mark.epoch(), epoch -> new Transaction(mark));
        if (!mark.topics().isEmpty()) {
            transaction.mark = mark;
        }
        Part part = transaction.parts.computeIfAbsent(followed, first -> new Part());
        part.rows++;
        part.lastOffsets.put(record.partition(), record.offset());
        held.add(new Held(record.offset(), table.prepare(record), transaction));
        applyComplete(mark.writer(), -1);
        watch();
    }

    private void notePassed(Followed followed, @Nullable EpochHeader mark) {
        if (mark == null) {
            followed.table.setEpoch(null);
            return;
        }
        followed.passed.merge(mark.writer(), mark.epoch(), Math::max);
        for (TopicCount count : mark.topics()) {
            EpochHeader newest = newestByTopic.merge(count.topic(), mark, WholeEpochs::newer);
            Followed other = byTopic.get(count.topic());
            if (other != null) {
                other.table.setEpoch(newest.epoch());
            }
        }
    }

    private static EpochHeader newer(EpochHeader one, EpochHeader other) {
        boolean isNewer = one.writer().equals(other.writer())
                ? one.epoch() > other.epoch()
                : one.timeMillis() > other.timeMillis();
        return isNewer ? one : other;
    }

    /** The topic holds nothing before an offset any more. */
    synchronized void drop(ServedTable table, int partition, long firstOffset) {
        Followed followed = followed(table);
        if (followed != null && followed.partitions.containsKey(partition)) {
            applyUpTo(followed.partitions.get(partition), firstOffset - 1);
        }
        table.drop(partition, firstOffset);
    }

    /** @param readEpoch up to which the writer's transactions are known to have been read, whatever is missing */
    private synchronized void applyComplete(String writer, long readEpoch) {
        for (TreeMap<Long, Transaction> open = openByWriter.get(writer);
                open != null;
                open = openByWriter.get(writer)) {
            Transaction first = open.firstEntry().getValue();
            if (first.mark.epoch() > readEpoch && !isComplete(first)) {
                return;
            }
            open.pollFirstEntry();
            if (open.isEmpty()) {
                openByWriter.remove(writer);
            }
            first.parts.keySet().iterator().next().table.atOnce(() -> apply(first));
            first.applied.complete(null);
        }
    }

    private boolean isComplete(Transaction transaction) {
        EpochHeader mark = transaction.mark;
        for (TopicCount count : mark.topics()) {
            Followed followed = byTopic.get(count.topic());
            if (followed != null && !followed.isLoading && !followed.hasPassed(mark.writer(), mark.epoch())) {
                Part part = transaction.parts.get(followed);
                if ((part == null ? 0 : part.rows) < count.rows()
                        || !followed.hasPassed(mark.writer(), count.previousEpoch())) {
                    return false;
                }
            }
        }
        return !mark.topics().isEmpty();
    }

    private void apply(Transaction transaction) {
        EpochHeader mark = transaction.mark;
        Set<Followed> tables = new LinkedHashSet<>(transaction.parts.keySet());
        for (TopicCount count : mark.topics()) {
            newestByTopic.put(count.topic(), mark);
            Optional.ofNullable(byTopic.get(count.topic())).ifPresent(tables::add);
        }
        for (Followed followed : tables) {
            followed.passed.merge(mark.writer(), mark.epoch(), Math::max);
            followed.table.setEpoch(mark.epoch());
        }
        transaction.parts.forEach((followed, part) ->
                part.lastOffsets.forEach((partition, last) -> applyUpTo(followed.partitions.get(partition), last)));
    }

    private static void applyUpTo(Deque<Held> held, long offset) {
        while (!held.isEmpty()
                && (held.getFirst().offset() <= offset || held.getFirst().transaction() == null)) {
            held.removeFirst().change().run();
        }
    }

    private synchronized void watch() {
        if (!isWatching && !openByWriter.isEmpty()) {
            isWatching = true;
            List<Transaction> watched = open();
            later.execute(() -> letThrough(watched));
        }
    }

    private synchronized void letThrough(List<Transaction> watched) {
        if (watched.stream().allMatch(transaction -> transaction.applied.isDone())) {
            watchAgain();
            return;
        }
        var unused = readToEnd.apply(List.copyOf(byTopic.keySet())).thenRun(() -> {
            watched.forEach(transaction -> applyComplete(transaction.mark.writer(), transaction.mark.epoch()));
            watchAgain();
        });
    }

    private synchronized void watchAgain() {
        isWatching = false;
        watch();
    }
}
