package io.millrace.engine.table;

import io.millrace.base.DiskSpace;
import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.InputDigest;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.TableLog;
import io.millrace.spill.MemoryBudget;
import io.millrace.table.PartitionCursors;
import io.millrace.table.SharedTable;
import io.millrace.table.TableCursor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The job that reads a table's log into a {@link SharedTable} for each split, for as long as any cursor of the process is attached to those. */
final class TableFollower implements PolledReader.Output {
    /** Steps of maintenance for each poll, so that a compaction overtakes a busy log. */
    private static final int STEPS_PER_POLL = 8;

    private static final long ROOM_LOOK_MILLIS = 1_000;

    /** Guards itself and {@link #users}. */
    private static final List<TableFollower> ALL = new ArrayList<>();

    /** One of these is held while a follower is found or made, so that a table gets only one, and reading a saved table holds up few others. */
    private static final List<Object> ATTACHING =
            Stream.generate(Object::new).limit(64).toList();

    private final Object identity;
    private final TableLog log;
    private final Function<SourceBatch, List<SourceBatch>> withoutSkipped;
    private final Map<String, Partition> partitions = new TreeMap<>();
    private final Path directory;
    private final Path file;
    private final Source source;
    private final MemoryBudget.Account account;
    private final Job job;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> saved = new CompletableFuture<>();
    private int users;
    private volatile boolean isSaveDue;
    private volatile boolean isReleased;
    private volatile boolean hasCaughtUp;
    private volatile boolean lacksRoom;
    private volatile @Nullable Throwable failure;

    // The job's own.
    private final Map<String, LastEvent> lastEvents = new HashMap<>();

    /** Null unless its tables are from a file. */
    private SavedTables.@Nullable Position restored;

    private @Nullable PolledReader reader;
    private long checkedBytes;
    private boolean hasGrown;

    record Partition(SharedTable table, RecentTimes times) {}

    /**
     * What a follower is made for.
     *
     * @param name of the table, for people
     * @param skips tells apart the pipelines that leave out other events
     */
    record Request(
            String name,
            TableLog log,
            Object skips,
            Function<SourceBatch, List<SourceBatch>> withoutSkipped,
            Path directory) {
        Object identity() {
            return List.of(log.identity(), skips);
        }
    }

    private TableFollower(Request request) {
        this.identity = request.identity();
        this.log = request.log;
        this.withoutSkipped = request.withoutSkipped;
        this.directory = request.directory;
        this.file = SavedTables.fileOf(request);
        this.source = log.open();
        for (String split : log.logIds().keySet()) {
            partitions.put(
                    split,
                    new Partition(new SharedTable(log.type(), log.key(), directory, this::wake), new RecentTimes()));
        }
        this.account = MemoryBudget.ofProcess()
                .open(new MemoryBudget.Owner(MemoryBudget.Kind.TABLE, request.name, "shared rows"), () -> {});
        this.job = Scheduler.EPOCHS.add("table " + request.name, this::step).withBacklogIf(() -> !hasCaughtUp);
    }

    /** Attaches cursors to a table that has what they need, or else to a new one. The caller has to {@link #release} it. */
    static TableFollower attach(PartitionCursors cursors, Request request) {
        synchronized (ATTACHING.get(Math.floorMod(request.identity().hashCode(), ATTACHING.size()))) {
            TableFollower running = tryAttachToRunning(cursors, request);
            if (running != null) {
                return running;
            }
            TableFollower follower = Files.exists(SavedTables.fileOf(request)) ? tryRestore(cursors, request) : null;
            if (follower == null) {
                follower = new TableFollower(request);
                if (!follower.tryAttach(cursors)) {
                    throw new IllegalStateException("table " + request.name + " lacks a column of its own reader");
                }
            }
            synchronized (ALL) {
                follower.users++;
                ALL.add(follower);
            }
            follower.job.wakeInParallel();
            return follower;
        }
    }

    private static @Nullable TableFollower tryAttachToRunning(PartitionCursors cursors, Request request) {
        synchronized (ALL) {
            for (TableFollower follower : ALL) {
                if (follower.decodesAs(request) && follower.tryAttach(cursors)) {
                    follower.users++;
                    return follower;
                }
            }
            return null;
        }
    }

    /** Null if the saved table cannot be read, or lacks what the cursors need. */
    private static @Nullable TableFollower tryRestore(PartitionCursors cursors, Request request) {
        TableFollower follower = new TableFollower(request);
        follower.restored = SavedTables.take(follower.file, follower.tables());
        if (follower.restored != null && follower.tryAttach(cursors)) {
            return follower;
        }
        follower.release();
        return null;
    }

    /** Those that keep their pages in a directory. The caller has to {@link #release} them. */
    static List<TableFollower> retainAll(Path directory) {
        synchronized (ALL) {
            List<TableFollower> found = ALL.stream()
                    .filter(each -> each.directory.equals(directory))
                    .toList();
            found.forEach(each -> each.users++);
            return found;
        }
    }

    /** Done when its tables are among the {@link SavedTables}, or cannot be. */
    CompletableFuture<Void> save() {
        isSaveDue = true;
        job.wakeInParallel();
        return saved;
    }

    private SortedMap<String, SharedTable> tables() {
        SortedMap<String, SharedTable> tables = new TreeMap<>();
        partitions.forEach((split, partition) -> tables.put(split, partition.table));
        return tables;
    }

    /** A column that was dropped or has another type since would fail in every new event. */
    private boolean decodesAs(Request request) {
        return identity.equals(request.identity())
                && request.log.type().getFields().containsAll(log.type().getFields());
    }

    private boolean tryAttach(PartitionCursors cursors) {
        for (Map.Entry<String, String> split : log.logIds().entrySet()) {
            if (!cursors.of(split.getKey()).tryAttach(partition(split.getKey()).table, split.getValue())) {
                cursors.all().forEach(TableCursor::detach);
                return false;
            }
        }
        return true;
    }

    void release() {
        synchronized (ALL) {
            if (--users > 0) {
                return;
            }
            ALL.remove(this);
        }
        isReleased = true;
        source.close();
        job.interrupt();
        job.wakeInParallel();
    }

    private long step() {
        try {
            if (!isReleased) {
                saveIfDue();
                return follow();
            }
        } catch (Throwable e) {
            failure = e;
            synchronized (ALL) {
                ALL.remove(this);
            }
        }
        job.close();
        var unused = Thread.interrupted(); // it was meant for the poll, and would keep the file from being truncated
        partitions.values().forEach(partition -> partition.table.close());
        account.close();
        if (reader != null) {
            reader.endPolling();
        }
        source.close();
        listeners.forEach(Runnable::run);
        saved.complete(null);
        return Scheduler.NEVER;
    }

    private void saveIfDue() {
        if (isSaveDue && !saved.isDone()) {
            if (reader != null) { // before that, restored rows are not known to be the log's
                SavedTables.write(file, tables(), lastEvents);
            }
            saved.complete(null);
        }
    }

    private long follow() throws Exception {
        long diskBytes = diskBytes();
        if (lacksRoom || diskBytes > checkedBytes) {
            lacksRoom = DiskSpace.of(directory).isCritical();
        }
        checkedBytes = diskBytes;
        hasGrown = false;
        long millis = reader().poll(this);
        if (millis == PolledReader.ENDED) {
            throw replaced();
        }
        boolean catchesUp = !hasCaughtUp && source.initialRead() == InitialRead.COMPLETE;
        hasCaughtUp = hasCaughtUp || catchesUp;
        if (catchesUp || hasGrown) {
            listeners.forEach(Runnable::run);
        }
        if (lacksRoom) {
            return Scheduler.afterMillis(ROOM_LOOK_MILLIS);
        }
        boolean isMaintaining = true;
        for (int step = 0; step < STEPS_PER_POLL && isMaintaining; step++) {
            isMaintaining = false;
            for (Partition partition : partitions.values()) {
                isMaintaining |= partition.table.maintain();
            }
        }
        account.report(0, 0, diskBytes());
        return isMaintaining ? 0 : Math.min(Scheduler.afterMillis(millis), Scheduler.whenIdle());
    }

    private long diskBytes() {
        long bytes = 0;
        for (Partition partition : partitions.values()) {
            bytes += partition.table.diskBytes();
        }
        return bytes;
    }

    private PolledReader reader() throws Exception {
        PolledReader own =
                reader == null ? (PolledReader) source.createReaders(resume()).get(0) : reader;
        reader = own;
        return own;
    }

    /** Shows the rows of a file to the cursors, if the log still has their events. Returns where reading begins. */
    private Map<String, Long> resume() throws Exception {
        SavedTables.Position position = restored;
        if (position == null) {
            return Map.of();
        }
        // Only a source that knows that it resumes looks for what it may have missed.
        source.recall(source.notesAt(position.ends().entrySet().stream()
                .map(end -> new LogEnds(
                        Objects.requireNonNull(log.logIds().get(end.getKey())), Map.of(end.getKey(), end.getValue())))
                .toList()));
        Map<String, Long> ends = source.ends(partitions.keySet());
        if (position.ends().entrySet().stream().anyMatch(end -> ends.getOrDefault(end.getKey(), 0L) < end.getValue())
                || !source.replaced(position.lastEvents()).isEmpty()) {
            throw replaced();
        }
        lastEvents.putAll(position.lastEvents());
        position.ends().forEach((split, end) -> partition(split).table.advanceTo(end));
        hasGrown = true;
        return position.ends();
    }

    /** The tables of a file may have been behind for any time, so the source has to find out whether compaction has removed deletions that they lack. */
    @Override
    public long downtimeMillis() {
        return restored == null ? 0 : System.currentTimeMillis();
    }

    private ChangedInputException replaced() {
        return new ChangedInputException(
                "the log of " + job.name() + " was truncated, replaced, or given further partitions");
    }

    @Override
    public void open(Collection<String> splits) {
        if (!partitions.keySet().containsAll(splits)) {
            throw replaced();
        }
    }

    @Override
    public void emit(SourceBatch batch) {
        SharedTable table = partition(batch.split()).table;
        if (batch.from() < table.end()
                || !Objects.equals(log.logIds().get(batch.split()), source.logId(batch.split()))) {
            throw replaced();
        }
        for (SourceBatch part : withoutSkipped.apply(batch)) {
            log.changes(part).forEach(table::append);
        }
        InputDigest digest = batch.digest();
        if (digest != null && digest.events() > 0) {
            lastEvents.put(batch.split(), digest.lastEvent(batch.to()));
        }
        partition(batch.split()).times.add(batch);
        hasGrown |= batch.to() != table.end();
        table.advanceTo(batch.to());
    }

    @Override
    public void lost(String split, String reason) {
        throw new ChangedInputException(reason);
    }

    @Override
    public void finish(String split) {
        throw replaced();
    }

    @Override
    public boolean wantsRowPositions() {
        return true;
    }

    @Override
    public void wake() {
        job.wake();
    }

    @Override
    public boolean hasRoom() {
        return !lacksRoom;
    }

    @Override
    public boolean isAwaited() {
        return false;
    }

    @Override
    public boolean isPaced() {
        return false;
    }

    @Override
    public boolean defers(long unreadEvents) {
        return false;
    }

    /** Waits until the table has the events of a split before an offset. False if the log ends earlier. */
    boolean awaitEnd(String split, long offset) throws InterruptedException {
        SharedTable table = partition(split).table;
        Semaphore news = new Semaphore(0);
        Runnable listener = news::release;
        listeners.add(listener);
        try {
            while (table.end() < offset && !hasCaughtUp && failure == null) {
                news.acquire();
            }
        } finally {
            listeners.remove(listener);
        }
        if (failure != null) {
            throw failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
        }
        return table.end() >= offset;
    }

    /** They are run when the table has grown, has caught up, or has failed, and must not block. */
    List<Runnable> listeners() {
        return listeners;
    }

    TableLog log() {
        return log;
    }

    /** The events of a split that the table lacks. */
    long lag(String split) {
        return source.lag().getOrDefault(split, 0L);
    }

    /** See {@link Source#waitingFor}. */
    @Nullable
    String waitingFor() {
        return lacksRoom ? "room in " + directory : source.waitingFor();
    }

    Partition partition(String split) {
        return Objects.requireNonNull(partitions.get(split), split);
    }

    /** Whether it has read all that the log had at its start. */
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** Null while it works. */
    @Nullable
    Throwable failure() {
        return failure;
    }
}
