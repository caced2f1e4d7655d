package io.millrace.connect.cdc;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import io.millrace.connect.cdc.Catalog.Inspection;
import io.millrace.connect.cdc.SourceTable.RowIdentity;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.kafka.StoredColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * One topic of a stream: the state of its copy, and the events that wait to be written. Used by the stream's thread.
 *
 * <p>A copy runs beside the log, at no particular position in it. That is exact because every event has the whole row. A key that the log
 * changes during the copy keeps the log's row, and any other key has the same row throughout. So once the log has passed the end of the
 * copy, the topic equals the table. A copy that only adds columns is a {@link Widening}.
 */
final class StreamTable {
    static final long NO_HORIZON = Long.MAX_VALUE;

    /** What a remembered key takes besides its bytes. */
    private static final int KEY_OVERHEAD_BYTES = 100;

    /** How long values that may be too new postpone the next boundary before that is reported. */
    private static final long LONG_POSTPONED_NANOS = TimeUnit.MINUTES.toNanos(1);

    enum Phase {
        /** Another stream has written the topic up to a point from which that stream could resume. */
        IMPORTED,
        /** Changes are skipped until the log has passed the {@link #horizon}, so that none is from before the table's last DDL. */
        WAITING,
        COPYING,
        /** The rest of the former stream's log takes the place of a copy. */
        DRAINING,
        /** Rows may be ahead of the log until it has passed the {@link #horizon}. */
        CATCHING_UP,
        CURRENT
    }

    /**
     * A stream that wrote the topic before, and had no other.
     *
     * @param names see {@link Catalog#chooseNames}
     * @param offset null if it cannot resume
     */
    record Former(Map<String, String> names, @Nullable Map<String, Object> offset) {}

    /**
     * How far a copy has got.
     *
     * @param start where the topic ended when it began; rows before that are deleted at its end
     * @param after for each table that it has begun, the key of the last row, in SQL
     * @param wasEmpty whether the topic was empty before
     * @param rows how many it has read up to there; 0 in what earlier releases stored
     */
    record Copy(String start, Map<String, List<String>> after, boolean wasEmpty, long rows) {}

    /**
     * @param id see {@link FeedStream#open}
     * @param kept see {@link StreamTable#kept}
     * @param widening null unless columns are being added; the schema has them already
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Stored(
            String id,
            Selection selection,
            Phase phase,
            @Nullable CopiedSchema schema,
            @Nullable Copy copy,
            @Nullable Former former,
            boolean hasOutdatedKeys,
            @Nullable String gap,

            @Nullable Set<String> kept,
            Widening.@Nullable Stored widening) {
        static Stored ofNew(String id, Selection selection) {
            return new Stored(id, selection, Phase.WAITING, null, null, null, false, null, null, null);
        }

        /** Without the columns that are being added. */
        @Nullable
        CopiedSchema completeSchema() {
            return schema == null || widening == null ? schema : schema.without(widening.columns()::contains);
        }

        StoredColumns columns(List<String> needed) {
            CopiedSchema complete = completeSchema();
            List<String> lacking = complete != null
                    ? complete.lacking(needed)
                    : needed.stream()
                            .filter(column -> kept != null && !kept.contains(column))
                            .toList();
            boolean isAdding = widening != null && !Collections.disjoint(needed, widening.columns());
            return new StoredColumns(
                    lacking, kept != null || isAdding, isAdding || phase == Phase.WAITING || phase == Phase.COPYING);
        }
    }

    final String topic;
    final String id;
    private final TablePattern pattern;

    Selection selection;
    private Phase phase;

    /** Null until the first inspection. */
    @Nullable
    CopiedSchema schema;

    @Nullable
    Copy copy;

    /** Only while the table is current or catching up. It owns the {@link #copy} and the {@link #backfill}. */
    @Nullable
    Widening widening;

    @Nullable
    Former former;

    /** Whether equal keys may be written differently now. The copy then starts by deleting all rows. */
    boolean hasOutdatedKeys;

    /** Why a table without copies has missed changes, until a reader has been told. */
    @Nullable
    String gap;

    /** The columns that its rows are written with; null for all. They only grow, so that no reader loses one, and only before a copy. */
    private @Nullable Set<String> kept;

    private Map<String, String> keptHeader = Map.of();

    /** Null if the table has a key. */
    final @Nullable KeylessRows keyless;

    // Run state.
    List<TableReader> readers = List.of();
    final LargeRows largeRows = new LargeRows(this);

    /** The last one that found nothing wrong. */
    @Nullable
    Inspection inspection;

    /** Whether the table has passed its checks, and so is part of the stored stream. */
    boolean hasJoined;

    /** Whether the running Debezium delivers its changes. */
    boolean isStreamed;

    /** Whether the topic has a part of the open transaction. */
    boolean isPartial;

    /**
     * Whether the server may take it for unpublished until Debezium reconnects. Older releases of PostgreSQL remember that for the
     * session once they have decoded a transaction that wrote to the table before it was published, and committed afterwards.
     */
    boolean mayBeSkipped;

    long horizon = NO_HORIZON;

    /** The transactions to wait for before a horizon is set; null if they have not been looked up. */
    @Nullable
    Set<String> writers;

    @Nullable
    Backfill backfill;

    /** Why the last backfills failed, and when to try again. */
    @Nullable
    Finding backfillFailure;

    int backfillFailures;
    long backfillDueNanos = System.nanoTime();
    long copiedRows;

    /** Null unless a copy runs. */
    @Nullable
    CopyProgress progress;

    /** How often it has started over in this run. */
    long restarts;

    /** When it was last seen with a reader, or with a pipeline that does not run. */
    long neededNanos = System.nanoTime();

    /** By table, the columns of its last row. Debezium keeps the object until the table changes. */
    final Map<String, Schema> rowSchemas = new HashMap<>();

    /** The declared columns that changes have lacked. */
    final Set<String> lackedColumns = new HashSet<>();

    /** Whether such values have postponed the end of this phase. */
    private boolean isPostponed;

    private long phaseNanos = System.nanoTime();
    private List<FeedEvent> committed = new ArrayList<>();
    private final List<FeedEvent> open = new ArrayList<>();
    private long committedBytes;
    private long openBytes;

    // What the log has changed since the backfill began.
    private Set<ByteBuffer> changedKeys = new HashSet<>();
    private final Set<String> truncatedTables = new HashSet<>();
    private long changedBytes;

    StreamTable(String topic, Stored stored) {
        this.topic = topic;
        this.id = stored.id();
        this.selection = stored.selection();
        this.pattern = new TablePattern(selection.pattern());
        this.phase = stored.phase();
        this.schema = stored.schema();
        this.copy = stored.copy();
        Widening.Stored added = stored.widening();
        this.widening = added == null ? null : new Widening(added.columns(), added.phase());
        this.former = stored.former();
        this.hasOutdatedKeys = stored.hasOutdatedKeys();
        this.gap = stored.gap();

        this.keyless = selection.hasNoKey() ? new KeylessRows(this) : null;
        this.mayBeSkipped = phase != Phase.CURRENT;
        keep(stored.kept());
    }

    Stored stored() {
        Phase resumed = isPartial && phase == Phase.CURRENT ? Phase.CATCHING_UP : phase;
        Widening.Stored added = widening == null ? null : widening.stored();
        return new Stored(id, selection, resumed, schema, copy, former, hasOutdatedKeys, gap, kept, added);
    }

    /** For messages. */
    String name() {
        return readers.isEmpty() ? selection.name() : readers.get(0).table().name();
    }

    /** The tables of the database that it has, as of the last inspection. */
    List<String> sourceNames() {
        return Objects.requireNonNull(inspection).tables().stream()
                .map(SourceTable::name)
                .toList();
    }

    /** Whether two rows can have the same key within a transaction; see {@link NetChanges}. */
    boolean mayShareKeys() {
        List<SourceTable> sources = inspection == null ? List.of() : inspection.tables();
        return sources.size() > 1
                || (sources.size() == 1 && !sources.get(0).rowIdentity().isDeclaredKey());
    }

    RowIdentity rowIdentity(String table) {
        for (SourceTable source : Objects.requireNonNull(inspection).tables()) {
            if (source.name().equals(table)) {
                return source.rowIdentity();
            }
        }
        return RowIdentity.DECLARED_KEY; // it no longer exists, so a copy follows
    }

    boolean isCopiedAtEachStart() {
        return readers.stream()
                .anyMatch(reader -> "always".equals(reader.config().get("snapshot.mode")));
    }

    boolean matches(String table) {
        return pattern.matches(table);
    }

    /** The columns that its present readers read. */
    Set<String> readColumns() {
        return readers.stream()
                .flatMap(reader -> reader.columns().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the database had a column at the last inspection. */
    boolean hasColumn(String name) {
        return inspection == null
                || inspection.tables().stream()
                        .anyMatch(source -> source.column(name).isPresent());
    }

    /** The headers that its events get at present, besides those that name their table. */
    Map<String, String> headers() {
        Map<String, String> headers = new HashMap<>(keptHeader);
        if (copy != null && copy.wasEmpty()) {
            headers.put(FeedStream.FIRST_COPY, "");
        }
        return headers;
    }

    boolean keepsAllColumns() {
        return kept == null;
    }

    /** Whether no query can need a copy. */
    boolean hasAllColumns() {
        return kept == null
                && widening == null
                && (schema == null
                        || inspection == null
                        || schema.lacking(CopiedSchema.of(inspection.tables())
                                        .columns()
                                        .keySet())
                                .isEmpty());
    }

    boolean keeps(String column) {
        return kept == null || kept.contains(column);
    }

    /** Whether a column may have a reader. A query of another process can read a kept column that no table here declares. */
    boolean needs(String column) {
        return (kept == null ? selection.columns() : kept).contains(column);
    }

    /** @param columns null for all */
    void keep(@Nullable Set<String> columns) {
        kept = columns == null ? null : new TreeSet<>(columns);
        keptHeader = kept == null ? Map.of() : Map.of(FeedStream.COLUMNS, columnsHeader(kept));
    }

    static String columnsHeader(Collection<String> columns) {
        return Json.mapper().valueToTree(new TreeSet<>(columns)).toString();
    }

    /** Corrects the header of a row that lacks some kept columns, because they were dropped or are too large. */
    FeedEvent withColumnsOf(ObjectNode row, FeedEvent event) {
        return kept == null || kept.size() == row.size()
                ? event
                : event.withHeader(
                        FeedStream.COLUMNS,
                        columnsHeader(
                                row.propertyStream().map(Map.Entry::getKey).toList()));
    }

    void keepAlso(Collection<String> columns) {
        if (kept != null) {
            keep(Stream.concat(kept.stream(), columns.stream()).collect(Collectors.toSet()));
        }
    }

    /** A row without a key is identified by all its values, and a table without copies could not get a column later. */
    boolean needsAllColumns() {
        return keyless != null
                || !selection.copies()
                || !selection.follows()
                || readers.stream().anyMatch(TableReader::wantsAllColumns);
    }

    /** Decides what the next copy has. */
    void planCopy(List<SourceTable> sources) {
        if (needsAllColumns()) {
            keep(null);
        }
        keepAlso(readColumns());
        schema = CopiedSchema.of(sources).without(column -> !keeps(column));
    }

    /** Whether a copy could add what the topic lacks without a running pipeline noticing it. */
    boolean canWiden() {
        CopiedSchema complete = stored().completeSchema();
        return (phase == Phase.CURRENT || phase == Phase.CATCHING_UP)
                && keyless == null
                && selection.copies()
                && selection.follows()
                && complete != null
                && complete.lacking(selection.key()).isEmpty()
                && readers.stream()
                        .filter(reader -> reader.reader().isAdmitted())
                        .allMatch(reader -> complete.lacking(reader.columns()).isEmpty());
    }

    /** Starts to add all kept and read columns that the topic lacks. A widening in progress starts again with them. */
    void widen() {
        CopiedSchema complete = Objects.requireNonNull(stored().completeSchema());
        planCopy(Objects.requireNonNull(inspection).tables());
        restarts++;
        enterWidening(complete.lacking(Objects.requireNonNull(schema).columns().keySet()), Phase.WAITING);
    }

    private void enterWidening(Collection<String> columns, Phase next) {
        widening = new Widening(columns, next);
        endCopy();
    }

    /** Ends a phase of the widening whose horizon the log has passed. */
    void passWidening(FeedStream log) {
        Widening passed = Objects.requireNonNull(widening);
        if (passed.phase() == Phase.WAITING) {
            enterWidening(passed.columns(), Phase.COPYING);
            copy = new Copy(log.end(topic), Map.of(), false, 0);
            rowSchemas.clear(); // the next change is checked for the new columns
        } else {
            widening = null;
        }
    }

    /** The backfill has read all rows. */
    void finishBackfill() {
        backfillFailures = 0;
        if (widening == null) {
            enter(Phase.CATCHING_UP);
        } else {
            largeRows.close(); // it has the narrower rows
            enterWidening(widening.columns(), Phase.CATCHING_UP);
        }
    }

    /** Whether a column is being added. */
    boolean isAdding(String column) {
        return widening != null && widening.columns().contains(column);
    }

    /** Whether the log's values of a column do not count yet, because they may be from before its DDL. */
    boolean ignores(String column) {
        return widening != null && widening.phase() == Phase.WAITING && isAdding(column);
    }

    /** Whether a reader has to wait for the widening. */
    boolean holdsBack(TableReader reader) {
        return widening != null && reader.columns().stream().anyMatch(this::isAdding);
    }

    /** Frees what it keeps for a running stream. */
    void release() {
        largeRows.close();
        if (keyless != null) {
            keyless.close();
        }
    }

    /** Records that some row in the topic does not have the right values of these columns. */
    void forget(Predicate<String> columns) {
        schema = schema == null ? null : schema.without(columns);
    }

    Phase phase() {
        return phase;
    }

    long nanosInPhase() {
        return System.nanoTime() - phaseNanos;
    }

    void enter(Phase next) {
        phase = next;
        phaseNanos = System.nanoTime();
        isPostponed = false;
        horizon = NO_HORIZON;
        writers = null;
        widening = next == Phase.WAITING ? null : widening;
        if (widening == null) {
            endCopy();
        }
        if (next == Phase.WAITING) {
            restarts++;

            release();
            committed.clear();
            clearOpen();
            rowSchemas.clear();
        }
    }

    private void endCopy() {
        copy = null;
        copiedRows = 0;
        setBackfill(null);
    }

    /** Whether the topic holds a state that the database had at the last boundary. */
    boolean isAtBoundary() {
        return !isPartial && (phase == Phase.CURRENT || phase == Phase.IMPORTED);
    }

    /** Whether a new Debezium has to start behind its {@link #horizon} before its rows are read. */
    boolean awaitsNewReader() {
        return mayBeSkipped && (phase == Phase.WAITING || phase == Phase.DRAINING);
    }

    boolean takesChanges() {
        return isStreamed && phase != Phase.WAITING && (selection.follows() || phase != Phase.CURRENT);
    }

    /** A row was completed with values of these columns that may be newer than its change. */
    void mayBeAhead(Collection<String> columns) {
        if (widening != null && columns.stream().allMatch(this::isAdding)) {
            // In the earlier phases, the horizon of the last one is still to be set.
            widening.horizon = widening.phase() == Phase.CATCHING_UP ? NO_HORIZON : widening.horizon;
        } else if (phase == Phase.CURRENT) {
            enter(Phase.CATCHING_UP);
        } else if (phase == Phase.CATCHING_UP) {
            horizon = NO_HORIZON;
            isPostponed = true;
        }
    }

    /** A warning while values that may be too new have postponed the next boundary for long; otherwise null. */
    @Nullable
    Finding postponement() {
        if (!isPostponed || nanosInPhase() < LONG_POSTPONED_NANOS) {
            return null;
        }
        String sqlName = inspection == null || inspection.tables().size() != 1
                ? "..."
                : inspection.tables().get(0).sqlName();
        return Finding.inDatabase(
                "its views have been waiting for more than a minute, because rows change faster than the values that"
                        + " PostgreSQL omits from its log can be read",
                "Run: ALTER TABLE " + sqlName + " REPLICA IDENTITY FULL;");
    }

    void setBackfill(@Nullable Backfill next) {
        backfill = next;
        progress = null;
        if (keyless != null && next != null) {
            keyless.beginScan();
        }
        changedKeys = new HashSet<>();
        truncatedTables.clear();
        changedBytes = 0;
    }

    /** What remembering the log's changes takes while a backfill runs. */
    long changedBytes() {
        return changedBytes;
    }

    /** Adds an event of the log's open transaction. */
    void addChange(FeedEvent event) {
        byte[] key = Objects.requireNonNull(event.key());
        if (backfill != null && changedKeys.add(ByteBuffer.wrap(key))) {
            changedBytes += key.length + KEY_OVERHEAD_BYTES;
        }
        open.add(event);
        openBytes += size(event);
        largeRows.put(key, event.value());
    }

    /** The events of the open transaction that have not been written. */
    List<FeedEvent> openEvents() {
        return Collections.unmodifiableList(open);
    }

    /** From here on, the log has all rows of a table. */
    void markTruncated(String table) {
        truncatedTables.add(table);
    }

    /**
     * Adds an event of a backfill, unless the log has overtaken it.
     *
     * @param table the one that the event is of; null if that is not known
     */
    void addFilled(@Nullable String table, FeedEvent event) {
        if (!truncatedTables.contains(table)
                && !changedKeys.contains(ByteBuffer.wrap(Objects.requireNonNull(event.key())))) {
            committed.add(event);
            committedBytes += size(event);
        }
    }

    private static long size(FeedEvent event) {
        byte[] value = event.value();
        return (long) KEY_OVERHEAD_BYTES
                + Objects.requireNonNull(event.key()).length
                + (value == null ? 0 : value.length);
    }

    long pendingBytes() {
        return committedBytes + openBytes;
    }

    /** The log's open transaction has ended. */
    void commit() {
        committed.addAll(open);
        committedBytes += openBytes;
        clearOpen();
        isPartial = false;
    }

    /** The log's open transaction will be read again, after boundaries that lie before it. */
    void rollBack() {
        if (keyless != null) {
            keyless.rollBack();
        }
        clearOpen();
        if (isPartial && phase == Phase.CURRENT) {
            enter(Phase.CATCHING_UP);
        }
        isPartial = false;
    }

    /** Removes and returns the events to write. */
    List<FeedEvent> takeEvents(boolean includesOpen) {
        List<FeedEvent> taken = committed;
        committed = new ArrayList<>();
        if (includesOpen && !open.isEmpty()) {
            taken.addAll(open);
            clearOpen();
            isPartial = true;
        }
        committedBytes = 0;
        return taken;
    }

    private void clearOpen() {
        open.clear();
        openBytes = 0;
    }
}
