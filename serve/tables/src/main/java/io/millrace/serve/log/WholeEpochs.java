package io.millrace.serve.log;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.kafka.ServedFormat.Share;
import io.millrace.kafka.ServedFormat.TopicCount;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Holds rows back until all of their transaction has been read, from every partition of every table, and then applies them at one
 * moment. The records of a partition are always applied in their order.
 *
 * <p>Counting fails where the log has compacted rows away. So a table that is being loaded takes its rows as they come, and a
 * transaction that stays incomplete is let through once its topics have been read to their ends.
 *
 * <p>The transactions of a {@linkplain SharedCheckpoints checkpoint with several writers} wait for each other, for a limited time.
 *
 * <p>A request for the table at certain offsets is a barrier: records beyond it wait until those below it have been applied.
 */
final class WholeEpochs {
    /** How often a transaction is found waiting for other writers before it is let through. */
    static final int MAX_LOOKS = 30;

    private final Function<Collection<String>, CompletableFuture<Void>> readToEnd;
    private final Executor later;
    private final HeldRecords.Space space;

    private final Map<String, Followed> byTopic = new HashMap<>();
    private final Map<String, TreeMap<Long, Transaction>> openByWriter = new HashMap<>();
    private final Map<String, EpochHeader> newestByTopic = new HashMap<>();
    private boolean isWatching;

    /** How many barriers all tables have together. */
    private int barriers;

    /** The same for pauses. */
    private int pauses;

    private static final class Followed {
        final ServedTable table;
        final Map<Integer, HeldRecords<Transaction>> partitions = new HashMap<>();

        /** By writer, the epoch up to which rows are not held back. */
        final Map<String, Long> passed = new HashMap<>();

        /** By partition, the offset below which all records have been handed over. */
        final Map<Integer, Long> read = new HashMap<>();

        /** By partition, the offset after the last record that was applied. */
        final Map<Integer, Long> applied = new HashMap<>();

        /** By partition, the end of the commits that were applied in memory. Their records are skipped. */
        final Map<Integer, Long> committed = new HashMap<>();

        final List<Barrier> barriers = new ArrayList<>();

        /** For each pause, by partition, the offset from which records wait. */
        final List<Map<Integer, Long>> pauses = new ArrayList<>();

        boolean isLoading = true;

        /** While a commit is applied outside the monitor, the table as the offsets above describe it. */
        @Nullable
        TableMoment beforeCommit;

        Followed(ServedTable table) {
            this.table = table;
        }

        boolean hasPassed(String writer, long epoch) {
            return epoch <= passed.getOrDefault(writer, -1L);
        }

        void pass(EpochHeader mark) {
            passed.merge(mark.writer(), mark.epoch(), Math::max);
            Share share = SharedCheckpoints.shareOf(mark, table.descriptor().topic());
            if (share != null) {
                passed.merge(share.writer(), mark.epoch(), Math::max);
                passed.merge(share.group(), mark.epoch(), Math::max);
            }
        }

        boolean hasCommitted(TableRecord record) {
            return record.offset() < committed.getOrDefault(record.partition(), 0L);
        }

        boolean isBlocked(int partition, long offset) {
            for (int i = 0; i < pauses.size(); i++) {
                if (offset >= pauses.get(i).getOrDefault(partition, 0L)) {
                    return true;
                }
            }
            for (Barrier barrier : barriers) {
                if (offset >= barrier.end(partition)) {
                    return true;
                }
            }
            return false;
        }

        boolean hasReached(Barrier barrier) {
            return barrier.ends().entrySet().stream().allMatch(end -> {
                HeldRecords<Transaction> held = partitions.get(end.getKey());
                return read.getOrDefault(end.getKey(), 0L) >= end.getValue()
                        && (held == null || held.isEmpty() || held.firstOffset() >= end.getValue());
            });
        }

        /** Whether the table has exactly the records below these offsets, and nothing keeps it there. */
        boolean isAt(long[] ends) {
            for (int partition = 0; partition < ends.length; partition++) {
                HeldRecords<Transaction> held = partitions.get(partition);
                if (read.getOrDefault(partition, 0L) < ends[partition]
                        || applied.getOrDefault(partition, 0L) > ends[partition]
                        || (held != null && !held.isEmpty())) {
                    return false;
                }
            }
            return !isLoading && beforeCommit == null;
        }

        boolean hasExceeded(Barrier barrier) {
            return applied.entrySet().stream().anyMatch(next -> next.getValue() > barrier.end(next.getKey()));
        }
    }

    /** @param isAfterLoad it was set when the table was loaded, so it covers every epoch of which the load took a part */
    private record Barrier(Map<Integer, Long> ends, boolean isAfterLoad, CompletableFuture<TableMoment> moment) {
        long end(int partition) {
            return ends.getOrDefault(partition, 0L);
        }
    }

    /** What has been read of a transaction for one table. */
    private static final class Part {
        final Map<Integer, Long> lastOffsets = new HashMap<>();
        long rows;
    }

    private static final class Transaction {
        final Map<Followed, Part> parts = new LinkedHashMap<>();
        final CompletableFuture<Void> applied = new CompletableFuture<>();
        EpochHeader mark;

        /** How often its topics have been read to their ends since it came. Then nothing that precedes it is still to come. */
        int looks;

        Transaction(EpochHeader mark) {
            this.mark = mark;
        }
    }

    /**
     * @param readToEnd done when all that is in some topics now has been handed over
     * @param later runs something on another thread, after longer than a transaction usually takes to arrive
     * @param maxHeldBytes how much memory the records that wait may take; more of them wait on disk
     */
    WholeEpochs(Function<Collection<String>, CompletableFuture<Void>> readToEnd, Executor later, long maxHeldBytes) {
        this.space = new HeldRecords.Space(maxHeldBytes);
        this.readToEnd = readToEnd;
        this.later = later;
    }

    synchronized void add(ServedTable table) {
        byTopic.put(table.descriptor().topic(), new Followed(table));
    }

    synchronized void remove(ServedTable table) {
        Followed removed = byTopic.remove(table.descriptor().topic());
        if (removed != null) {
            List<Barrier> open = List.copyOf(removed.barriers);
            removed.barriers.clear();
            pauses -= removed.pauses.size();
            removed.pauses.clear();
            removed.partitions.values().forEach(HeldRecords::clear);
            barriers -= open.size();
            open.forEach(barrier -> barrier.moment().completeExceptionally(unavailable(table, "is no longer served")));
        }
        List.copyOf(openByWriter.keySet()).forEach(this::applyComplete);
        resume();
    }

    /** Takes no more records, and deletes the files of those that wait. */
    void close() {
        space.cancelWaiting();
        synchronized (this) {
            byTopic.values().forEach(followed -> followed.partitions.values().forEach(HeldRecords::clear));
            openByWriter.clear();
            byTopic.clear();
            space.close();
        }
    }

    @SuppressWarnings("ReferenceEquality") // a table that was removed and registered again is another one
    private @Nullable Followed followed(ServedTable table) {
        Followed followed = byTopic.get(table.descriptor().topic());
        return followed != null && followed.table == table ? followed : null;
    }

    /**
     * Starts a table from its checkpoint.
     *
     * @param offsets by partition, where the checkpoint ends
     * @param marks the headers of its last records
     */
    synchronized void restore(
            ServedTable table, TableFolder.Restored restored, Map<Integer, Long> offsets, List<EpochHeader> marks) {
        Followed followed = followed(table);
        if (followed != null) {
            table.restore(restored.checkpoint(), restored.rows());
            followed.read.putAll(offsets);
            followed.applied.putAll(offsets);
            marks.forEach(mark -> notePassed(followed, mark));
            resume();
        }
    }

    /** The table has what its topic had at first. It may have a part of later epochs, whose rest is read next. */
    synchronized void loaded(ServedTable table) {
        Followed followed = followed(table);
        if (followed == null) {
            return;
        }
        table.loaded();
        followed.isLoading = false;
        EpochHeader newest = newestByTopic.get(table.descriptor().topic());
        table.setEpoch(newest == null ? null : newest.epoch());
        if (followed.passed.isEmpty()) {
            table.settled();
        } else {
            var unused = current(List.of(table.descriptor().topic())).thenRun(table::settled);
        }
    }

    /**
     * See {@link ServedTable#momentAt}.
     *
     * @param readUpTo for a partition and an offset: done when all records below the offset have been handed over
     */
    synchronized CompletableFuture<TableMoment> momentAt(
            ServedTable table, Map<Integer, Long> ends, BiFunction<Integer, Long, CompletableFuture<Void>> readUpTo) {
        Followed followed = followed(table);
        if (followed == null) {
            return CompletableFuture.failedFuture(unavailable(table, "is no longer served"));
        }
        Barrier barrier = new Barrier(ends, !followed.isLoading, new CompletableFuture<>());
        followed.barriers.add(barrier);
        barriers++;
        passBarriers(followed);
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        ends.forEach((partition, end) -> {
            // Control records take offsets, so only the consumer knows when it is past the last row.
            if (!barrier.moment().isDone() && followed.read.getOrDefault(partition, 0L) < end) {
                CompletableFuture<Void> read = readUpTo.apply(partition, end);
                reads.add(read);
                var unused = read.whenComplete((done, failure) -> {
                    if (failure == null) {
                        noteRead(followed, partition, end);
                    } else {
                        barrier.moment().completeExceptionally(unavailable(table, "is no longer followed"));
                    }
                });
            }
        });
        var unused = barrier.moment().whenComplete((moment, failure) -> {
            reads.forEach(read -> read.cancel(false));
            release(followed, barrier);
        });
        return barrier.moment();
    }

    /** See {@link ServedTable#pauseChanges}. A pause begins behind all that has been read, so overlapping pauses do not stop a table. */
    synchronized Runnable pause(ServedTable table) {
        Followed followed = followed(table);
        if (followed == null || followed.isLoading) {
            return () -> {};
        }
        Map<Integer, Long> from = Map.copyOf(followed.read);
        followed.pauses.add(from);
        pauses++;
        return () -> endPause(followed, from);
    }

    private synchronized void endPause(Followed followed, Map<Integer, Long> from) {
        if (followed.pauses.remove(from)) {
            pauses--;
            if (!from.equals(followed.read)) {
                applyUnblocked();
                resume();
            }
        }
    }

    private synchronized void noteRead(Followed followed, int partition, long end) {
        followed.read.merge(partition, end, Math::max);
        resume();
    }

    private synchronized void release(Followed followed, Barrier barrier) {
        if (followed.barriers.remove(barrier)) {
            barriers--;
            applyUnblocked();
            resume();
        }
    }

    /** Answers the barriers that have been reached, and applies what waited behind them. */
    private void resume() {
        for (boolean hasPassed = true; hasPassed; ) {
            hasPassed = false;
            for (Followed followed : List.copyOf(byTopic.values())) {
                hasPassed |= passBarriers(followed);
            }
            if (hasPassed) {
                applyUnblocked();
            }
        }
    }

    private void applyUnblocked() {
        for (Followed followed : byTopic.values()) {
            followed.partitions.keySet().forEach(partition -> applyUpTo(followed, partition, -1));
        }
        List.copyOf(openByWriter.keySet()).forEach(this::applyComplete);
    }

    /** Whether any barrier was answered. */
    private boolean passBarriers(Followed followed) {
        if (followed.barriers.isEmpty()) {
            return false;
        }
        boolean hasExceeded = followed.barriers.stream().anyMatch(followed::hasExceeded);
        List<Barrier> due = followed.barriers.stream()
                .filter(hasExceeded ? followed::hasExceeded : followed::hasReached)
                .toList();
        if (due.isEmpty()) {
            return false;
        }
        followed.barriers.removeAll(due);
        barriers -= due.size();
        TableMoment moment = Objects.requireNonNullElseGet(followed.beforeCommit, followed.table::moment);
        for (Barrier barrier : due) {
            if (hasExceeded) {
                barrier.moment()
                        .completeExceptionally(
                                unavailable(followed.table, "is already past the offsets " + barrier.ends()));
            } else {
                barrier.moment().complete(barrier.isAfterLoad() ? moment.asSettled() : moment);
            }
        }
        return true;
    }

    private static MillraceException unavailable(ServedTable table, String reason) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE, "Table '" + table.descriptor().name() + "' " + reason + ".", "Try again.", null);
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
        // The record may be one of the commit that is being applied.
        while (followed != null && followed.beforeCommit != null && !followed.hasCommitted(record)) {
            try {
                wait();
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
            followed = followed(table);
        }
        if (followed == null || followed.hasCommitted(record)) {
            return;
        }
        followed.read.put(record.partition(), record.offset() + 1);
        hold(followed, record, mark);
        if (barriers > 0) {
            resume();
        }
    }

    /** Applies a commit at one moment, if its tables have all records before it and none of its own; whether it did. Commits to other tables proceed meanwhile. */
    boolean applyIfNext(TableCommit commit) {
        Map<String, Followed> tables = claim(commit);
        if (tables == null) {
            return false;
        }
        Map<String, Map<Integer, Long>> ends = new HashMap<>();
        try {
            if (!tables.isEmpty()) {
                Map<String, ServedTable> served = new HashMap<>();
                tables.forEach((topic, followed) -> served.put(topic, followed.table));
                commit.applyTo(served, ends);
            }
        } finally {
            finish(commit, tables, ends);
        }
        return true;
    }

    /** The tables of a commit by topic; null unless it is their next. */
    private synchronized @Nullable Map<String, Followed> claim(TableCommit commit) {
        Map<String, Followed> tables = new HashMap<>();
        for (TableCommit.Topic topic : commit.topics()) {
            Followed followed = byTopic.get(topic.name());
            if (followed != null && !followed.isAt(topic.starts())) {
                return null;
            } else if (followed != null) {
                tables.put(topic.name(), followed);
            }
        }
        tables.values().forEach(followed -> followed.beforeCommit = followed.table.moment());
        return tables;
    }

    private synchronized void finish(
            TableCommit commit, Map<String, Followed> tables, Map<String, Map<Integer, Long>> ends) {
        EpochHeader mark = commit.header();
        notifyAll();
        tables.forEach((topic, followed) -> {
            Map<Integer, Long> reached = ends.getOrDefault(topic, Map.of());
            followed.beforeCommit = null;
            followed.read.putAll(reached);
            followed.applied.putAll(reached);
            followed.committed.putAll(reached);
            followed.pass(mark);
        });
        commit.topics().forEach(topic -> newestByTopic.put(topic.name(), mark));
        tables.values().forEach(this::passBarriers);
    }

    /** Where the commits end that a table has applied in memory; 0 if there are none. */
    synchronized long committedEnd(ServedTable table, int partition) {
        Followed followed = followed(table);
        return followed == null ? 0 : followed.committed.getOrDefault(partition, 0L);
    }

    /** Whether the table is still reading what its topic had at first. */
    synchronized boolean isLoading(ServedTable table) {
        Followed followed = followed(table);
        return followed != null && followed.isLoading;
    }

    /** All records of a table below these offsets, by partition, have been handed over. */
    synchronized void noteRead(ServedTable table, long[] ends) {
        Followed followed = followed(table);
        for (int partition = 0; followed != null && partition < ends.length; partition++) {
            followed.read.merge(partition, ends[partition], Math::max);
        }
    }

    private void hold(Followed followed, TableRecord record, @Nullable EpochHeader mark) {
        ServedTable table = followed.table;
        HeldRecords<Transaction> held = followed.partitions.get(record.partition());
        if (held == null) {
            held = new HeldRecords<>(table, space);
            followed.partitions.put(record.partition(), held);
        }
        if (mark == null || followed.isLoading || followed.hasPassed(mark.writer(), mark.epoch())) {
            notePassed(followed, mark);
            held.add(record, null);
            applyUpTo(followed, record.partition(), -1);
            if (mark != null && SharedCheckpoints.isShared(mark)) {
                var unused = applyShared();
            }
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
        held.add(record, transaction);
        applyComplete(mark.writer());
        watch();
    }

    private void notePassed(Followed followed, @Nullable EpochHeader mark) {
        if (mark == null) {
            followed.table.setEpoch(null);
            return;
        }
        followed.pass(mark);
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
            applyUpTo(followed, partition, firstOffset - 1);
        }
        table.drop(partition, firstOffset);
        resume();
    }

    private synchronized void applyComplete(String writer) {
        for (TreeMap<Long, Transaction> open = openByWriter.get(writer);
                open != null;
                open = openByWriter.get(writer)) {
            Transaction first = open.firstEntry().getValue();
            if (!isReady(first, Set.of())) {
                return;
            } else if (!SharedCheckpoints.isShared(first.mark) || first.looks >= MAX_LOOKS) {
                apply(List.of(first));
            } else if (!applyShared()) {
                return;
            }
        }
    }

    /** Applies the oldest checkpoint of which all writers' transactions are complete. Returns whether there was one. */
    private boolean applyShared() {
        Map<EpochHeader, Transaction> ready = new LinkedHashMap<>();
        for (TreeMap<Long, Transaction> open : openByWriter.values()) {
            open.values().stream()
                    .takeWhile(each -> isReady(each, open.keySet()))
                    .forEach(each -> ready.put(each.mark, each));
        }
        List<EpochHeader> group = SharedCheckpoints.nextGroup(
                ready.keySet(), mark -> Objects.requireNonNull(ready.get(mark)).looks > 0, this::lacks);
        if (!group.isEmpty()) {
            apply(group.stream().map(ready::get).toList());
            var unused = applyShared(); // others may have waited behind these
        }
        return !group.isEmpty();
    }

    private boolean isReady(Transaction transaction, Set<Long> earlier) {
        return (transaction.looks > 0 || isComplete(transaction, earlier)) && !isBlocked(transaction);
    }

    private boolean lacks(String topic, String writer, long epoch) {
        Followed followed = byTopic.get(topic);
        return followed != null && !followed.isLoading && !followed.hasPassed(writer, epoch);
    }

    private boolean isBlocked(Transaction transaction) {
        return barriers + pauses > 0
                && transaction.parts.entrySet().stream()
                        .anyMatch(part -> part.getValue().lastOffsets.entrySet().stream()
                                .anyMatch(last -> part.getKey().isBlocked(last.getKey(), last.getValue())));
    }

    /** @param earlier the epochs of its writer that count as applied */
    private boolean isComplete(Transaction transaction, Set<Long> earlier) {
        EpochHeader mark = transaction.mark;
        for (TopicCount count : mark.topics()) {
            if (lacks(count.topic(), mark.writer(), mark.epoch())) {
                Part part = transaction.parts.get(byTopic.get(count.topic()));
                if ((part == null ? 0 : part.rows) < count.rows()
                        || (lacks(count.topic(), mark.writer(), count.previousEpoch())
                                && !earlier.contains(count.previousEpoch()))) {
                    return false;
                }
            }
        }
        return !mark.topics().isEmpty();
    }

    /** @param transactions oldest first; applied at one moment */
    private void apply(List<Transaction> transactions) {
        Set<ServedTable> changed = new LinkedHashSet<>();
        for (Transaction transaction : transactions) {
            EpochHeader mark = transaction.mark;
            openByWriter.computeIfPresent(mark.writer(), (writer, open) -> {
                open.remove(mark.epoch());
                return open.isEmpty() ? null : open;
            });
            mark.topics().forEach(count -> newestByTopic.put(count.topic(), mark));
            tablesOf(transaction).forEach(followed -> changed.add(followed.table));
        }
        ServedTable.commit(
                List.copyOf(changed),
                () -> transactions.forEach(transaction -> {
                    for (Followed followed : tablesOf(transaction)) {
                        followed.pass(transaction.mark);
                        followed.table.setEpoch(transaction.mark.epoch());
                    }
                    transaction.parts.forEach((followed, part) ->
                            part.lastOffsets.forEach((partition, last) -> applyUpTo(followed, partition, last)));
                }));
        transactions.forEach(transaction -> transaction.applied.complete(null));
    }

    private Set<Followed> tablesOf(Transaction transaction) {
        Set<Followed> tables = new LinkedHashSet<>(transaction.parts.keySet());
        for (TopicCount count : transaction.mark.topics()) {
            Optional.ofNullable(byTopic.get(count.topic())).ifPresent(tables::add);
        }
        return tables;
    }

    /** Applies the records up to an offset, and those behind them that wait for nothing else. */
    private static void applyUpTo(Followed followed, int partition, long offset) {
        HeldRecords<Transaction> held = followed.partitions.get(partition);
        long applied = -1;
        while (held != null && !held.isEmpty()) {
            long first = held.firstOffset();
            if (first > offset && (held.firstAwaited() != null || followed.isBlocked(partition, first))) {
                break;
            }
            held.applyFirst();
            applied = first + 1;
        }
        if (applied >= 0) {
            followed.applied.put(partition, applied);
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
            applyRead(watched);
            watchAgain();
        });
    }

    /** These transactions and the earlier ones of their writers have been read, whatever is missing. */
    private synchronized void applyRead(List<Transaction> read) {
        Map<String, Long> epochs = new LinkedHashMap<>();
        read.forEach(transaction -> epochs.merge(transaction.mark.writer(), transaction.mark.epoch(), Math::max));
        open().stream()
                .filter(transaction -> transaction.mark.epoch() <= epochs.getOrDefault(transaction.mark.writer(), -1L))
                .forEach(transaction -> transaction.looks++);
        epochs.keySet().forEach(this::applyComplete);
    }

    private synchronized void watchAgain() {
        isWatching = false;
        resume();
        watch();
    }
}
