package io.millrace.connect.cdc;

import io.millrace.connect.cdc.Catalog.Inspection;
import io.millrace.connect.cdc.StreamTable.Phase;
import io.millrace.connect.feed.FeedStream;
import io.millrace.dataflow.TableDefinition;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the database with the tables of a stream, before anything is created in it and every few seconds from then on. It refuses the
 * readers that cannot be served, lets tables join and leave, and has a table copied again when the log cannot keep its topic right. Used by
 * the stream's thread.
 */
final class TableChecks {
    private static final Logger LOG = LoggerFactory.getLogger(TableChecks.class);

    /** A large catalog is inspected less often, so that this takes a small share of the database's time. */
    private static final int PAUSE_PER_INSPECTION = 20;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long SWAP_MILLIS = 500;

    private final Database database;
    private final Catalog catalog;
    private final StreamState state;
    private final Membership membership;

    // Run state.
    private long dueNanos = System.nanoTime();
    private long inspections;
    private final Set<String> copiedAtStart = new HashSet<>();
    private final Set<Finding> logged = new HashSet<>();
    private final List<StreamTable> departed = new ArrayList<>();

    /** Whether the stream has no log yet, and must not resume one that it finds. */
    private boolean isFresh;

    /** @param departed tables that the membership has removed already */
    TableChecks(
            Database database, Catalog catalog, StreamState state, Membership membership, List<StreamTable> departed) {
        this.database = database;
        this.catalog = catalog;
        this.state = state;
        this.membership = membership;
        this.departed.addAll(departed);
        this.isFresh = state.offset == null;
        Optional.ofNullable(state.names).ifPresent(catalog::use);
    }

    /** Whether the stream must not read its log yet. */
    boolean isFresh() {
        return isFresh;
    }

    long untilDueNanos() {
        return dueNanos - System.nanoTime();
    }

    /** How often it has looked at the catalog, which may have changed the settings for the log. */
    long inspections() {
        return inspections;
    }

    boolean isDue() {
        return untilDueNanos() <= 0 || membership.haveReadersChanged();
    }

    void inspectSoon() {
        dueNanos = System.nanoTime();
    }

    /**
     * @param isLogBeingCreated then no table is published: PostgreSQL can overlook that for good while it creates a slot
     * @throws InterruptedException if no reader is left
     */
    void inspectAll(boolean isLogBeingCreated) throws Exception {
        long startNanos = System.nanoTime();
        inspections++;
        departed.addAll(membership.update());
        if (isFresh) {
            chooseLog();
        }
        List<Finding> ofServer = catalog.refresh();
        String lost = state.offset == null
                ? null
                : ofServer.isEmpty() ? catalog.whyLost(state.offset) : catalog.whyUnlogged();
        if (lost != null) {
            throw new LogLostException(lost);
        }
        List<StreamTable> passed = new ArrayList<>();
        for (StreamTable table : state.tables()) {
            if (check(table, ofServer)) {
                passed.add(table);
            }
        }
        if (passed.stream().anyMatch(table -> !table.readers.isEmpty())) {
            for (StreamTable table : passed) {
                decide(table);
            }
            serveRequests(passed);
            prepare(passed, !isLogBeingCreated);
        }
        if (ofServer.isEmpty()) {
            cleanUp();
        }
        long endNanos = System.nanoTime();
        dueNanos = endNanos
                + Math.max(
                        database.checkIntervalNanos(),
                        Math.min(LONGEST_PAUSE_NANOS, PAUSE_PER_INSPECTION * (endNanos - startNanos)));
    }

    /** Has the columns copied that queries wait for, as far as the database has them. */
    private void serveRequests(List<StreamTable> passed) throws InterruptedException {
        Map<String, Set<String>> requested =
                passed.stream().allMatch(StreamTable::hasAllColumns) ? Map.of() : state.log.requestedColumns();
        if (requested.isEmpty()) {
            return;
        }
        for (StreamTable table : passed) {
            Set<String> added = new TreeSet<>(table.stored()
                    .columns(List.copyOf(requested.getOrDefault(table.topic, Set.of())))
                    .lacking());
            added.removeIf(table::isAdding);
            added.retainAll(
                    CopiedSchema.of(Objects.requireNonNull(table.inspection).tables())
                            .columns()
                            .keySet());
            if (!added.isEmpty() && !table.readers.isEmpty()) {
                table.keepAlso(added);
                addColumns(table, "a query reads " + String.join(", ", added));
            }
        }
        state.write(false);
        state.log.answerRequests();
    }

    /** Inspects one table, whose rows in the log have changed their form. */
    void inspect(StreamTable table) throws Exception {
        inspections++;
        List<Finding> ofServer = catalog.refresh();
        if (check(table, ofServer)) {
            decide(table);
        }
        if (table.inspection == null || table.inspection.gap() != null || table.schema == null) {
            inspectSoon();
        }
    }

    /** A new stream continues the log of a table's former one, which needs neither another replication slot nor a copy. */
    private void chooseLog() throws SQLException {
        for (StreamTable table : state.tables()) {
            StreamTable.Former former = table.former;
            if (state.names == null && former != null && table.phase() == Phase.IMPORTED) {
                state.names = former.names();
                state.offset = former.offset();
                table.enter(Phase.CURRENT);
                catalog.use(former.names());
                Optional.ofNullable(catalog.resources()).ifPresent(state.log::setResources);
                isFresh = false;
                return;
            }
        }
        state.names = catalog.chooseNames(state.log, selections(state.tables()), state.names);
    }

    /** Refuses the readers that the database cannot serve; returns whether the table can be read. */
    private boolean check(StreamTable table, List<Finding> ofServer) throws SQLException, InterruptedException {
        Inspection now = inspectPatiently(table);
        table.mayBeSkipped = catalog.remembersUnpublished() && (table.mayBeSkipped || now.gap() != null);
        List<Finding> findings = new ArrayList<>(ofServer);
        findings.addAll(now.findings());
        if (findings.isEmpty() && (table.inspection == null || !table.hasJoined) && !table.readers.isEmpty()) {
            findings.addAll(catalog.checkJoin(table.selection, now));
        }
        List<TableReader> served = new ArrayList<>();
        for (TableReader reader : table.readers) {
            List<Finding> own =
                    findings.isEmpty() ? checkDeclaration(table, reader.reader().tableAsRead(), now) : findings;
            if (own.isEmpty() && table.gap != null) {
                own = List.of(missedChanges(table, table.gap));
            }
            if (own.isEmpty()) {
                warn(table, reader, now);
                served.add(reader);
            } else {
                reader.refuse(own);
            }
        }
        boolean hasToldGap = table.gap != null && findings.isEmpty() && !table.readers.isEmpty();
        table.gap = hasToldGap ? null : table.gap;
        table.hasJoined |= hasToldGap; // or it would be told again
        table.readers = served;

        boolean isUnread = served.isEmpty() && !hasToldGap;
        if (!now.findings().isEmpty() || (isUnread && (!table.hasJoined || now.gap() != null || isUnneeded(table)))) {
            leave(table);
            return false;
        }
        table.neededNanos = isUnread ? table.neededNanos : System.nanoTime();
        table.inspection = findings.isEmpty() ? now : table.inspection;
        return findings.isEmpty();
    }

    private List<Finding> checkDeclaration(StreamTable table, TableDefinition read, Inspection now)
            throws SQLException {
        List<Finding> findings = new ArrayList<>(DeclaredColumns.check(read, now.tables(), table.schema));
        findings.addAll(new Conversions(read, now.tables()).narrowed);
        findings.addAll(catalog.checkDeclaration(read, now));
        return findings;
    }

    private void warn(StreamTable table, TableReader reader, Inspection now) {
        TableDefinition read = reader.reader().tableAsRead();
        Conversions conversions = new Conversions(read, now.tables());
        List<Finding> warnings = new ArrayList<>(catalog.warnings());

        if (table.backfillFailure != null && (table.widening == null || table.holdsBack(reader))) {
            warnings.add(table.backfillFailure);
        }
        Optional.ofNullable(table.postponement()).ifPresent(warnings::add);
        Optional.ofNullable(state.lag.warning()).ifPresent(warnings::add);
        reader.reader().warn(warnings.isEmpty() ? null : Finding.error(warnings, read.name()));
        reader.reader()
                .setCaveats(conversions.reinterpreted.stream()
                        .map(Finding::sentences)
                        .toList());
        Stream.concat(conversions.reinterpreted.stream(), conversions.coarsened.stream())
                .filter(logged::add)
                .forEach(finding -> LOG.warn("Table {}: {}", read.name(), finding.sentences()));
    }

    /** The catalog is read by several queries, so a table that is being swapped can seem to be missing, or to have no columns. */
    private Inspection inspectPatiently(StreamTable table) throws SQLException, InterruptedException {
        Inspection now = catalog.inspect(table.selection);
        if (table.inspection != null
                && (now.tables().isEmpty()
                        || now.tables().stream()
                                .anyMatch(source -> source.columns().isEmpty()))) {
            TimeUnit.MILLISECONDS.sleep(SWAP_MILLIS);
            var unused = catalog.refresh();
            return catalog.inspect(table.selection);
        }
        return now;
    }

    private static Finding missedChanges(StreamTable table, String reason) {
        return Finding.inDeclaration(
                "changes of " + table.selection.name() + " were missed, because " + reason,
                "Start the pipeline again to continue without them. With 'scan.startup.mode' = 'initial', the table would be copied instead.");
    }

    private boolean isUnneeded(StreamTable table) {
        if (!state.log.areAllReadersPresent()) {
            table.neededNanos = System.nanoTime();
        }
        return System.nanoTime() - table.neededNanos >= FeedStream.gracePeriod().toNanos();
    }

    void leave(StreamTable table) {
        state.remove(table);
        departed.add(table);
    }

    /** Decides whether the log keeps the topic right. */
    private void decide(StreamTable table) throws Exception {
        Inspection now = Objects.requireNonNull(table.inspection);
        if (!table.hasJoined) {
            join(table);
        }
        if (table.phase() == Phase.IMPORTED) {
            return; // the former stream's log was checked instead
        }
        CopiedSchema before = table.schema;
        boolean isPlanned = table.phase() != Phase.WAITING || before != null;
        String reason = isPlanned ? whyOutdated(table, now, catalog) : null;
        if (table.isCopiedAtEachStart() && copiedAtStart.add(table.topic) && table.phase() == Phase.CURRENT) {
            reason = "'debezium.snapshot.mode' is 'always'";
        }
        String lack = isPlanned ? whyLacking(table) : null;
        if (reason != null) {
            startOver(table, reason);
        } else if (lack != null && hasLostReadColumn(table, before)) {
            startOver(table, lack); // the log may still have changes from before the column's DDL
        } else if (lack != null) {
            addColumns(table, lack);
        } else if (table.widening != null && !table.canWiden()) {
            startOver(table, "a running pipeline reads a column that is being added");
        }
    }

    private static boolean hasLostReadColumn(StreamTable table, @Nullable CopiedSchema before) {
        Set<String> read = table.readColumns();
        return before == null || table.schema == null || !before.lacking(read).equals(table.schema.lacking(read));
    }

    /** Has a table copied with the columns that it lacks, if possible while its running pipelines continue. */
    private void addColumns(StreamTable table, String reason) {
        if (table.canWiden()) {
            LOG.info("Table {} is copied again: {}. Its other readers continue.", table.name(), reason);
            table.widen();
        } else {
            startOver(table, reason);
        }
    }

    private void join(StreamTable table) throws Exception {
        StreamTable.Former former = table.former;
        if (former != null) {
            state.log.eraseFormer(table.topic);
            boolean isOwnLog = former.names().equals(state.names);
            if (table.phase() == Phase.IMPORTED) {
                String reason =
                        isOwnLog ? "its replication slot has advanced without it" : whyNotDrained(table, former);
                if (reason != null) {
                    startOver(table, reason);
                }
            }
            table.former = isOwnLog ? null : former;
        }
        if (table.phase() == Phase.WAITING && isFresh && !table.selection.copies()) {
            table.enter(Phase.CURRENT); // it starts where the stream does
        }
        table.hasJoined = true;
    }

    private @Nullable String whyNotDrained(StreamTable table, StreamTable.Former former) throws Exception {
        try (Catalog old = database.connect(former.names())) {
            List<Finding> findings = old.refresh();
            String lost = findings.isEmpty()
                    ? old.whyLost(Objects.requireNonNull(former.offset()))
                    : findings.get(0).problem();
            if (lost == null && old.awaitRelease().isEmpty()) {
                lost = old.whyDiverged(Objects.requireNonNull(former.offset()));
            }
            String reason = lost != null ? lost : whyOutdated(table, old.inspect(table.selection), old);
            return reason != null ? reason : whyLacking(table);
        }
    }

    /** Why the topic no longer has the table's rows; null if it does. It also updates the table's schema. */
    private @Nullable String whyOutdated(StreamTable table, Inspection now, Catalog asked)
            throws SQLException, InterruptedException {
        if (!table.selection.copies()) {
            return table.phase() == Phase.WAITING || isFresh ? null : now.gap();
        }
        CopiedSchema copied = table.schema;
        if (copied == null) {
            copied = CopiedSchema.adopt(now.tables());
            if (hasForeignRows(table)) {
                return "its topic had rows of another table";
            }
        }
        CopiedSchema.Update update = copied.update(now.tables(), asked);
        table.schema = update.schema();
        return update.reason() != null ? update.reason() : now.gap();
    }

    /** Why the rows in the topic do not have the columns that its readers need; null if they do. */
    private static @Nullable String whyLacking(StreamTable table) {
        if (!table.selection.copies() || table.schema == null) {
            return null;
        }
        List<String> lacking = table.schema.lacking(table.readColumns());
        if (!table.keepsAllColumns() && table.needsAllColumns()) {
            return "'" + DatabaseOptions.COLUMNS.key() + "' is 'all' now";
        } else if (!lacking.stream().allMatch(table::keeps)) {
            return "a pipeline now reads " + String.join(", ", lacking);
        }
        return lacking.isEmpty()
                ? null
                : "the rows that were read so far lack the current values of " + String.join(", ", lacking);
    }

    /** In earlier releases, tables of one name shared a topic whatever they read. */
    private boolean hasForeignRows(StreamTable table) throws InterruptedException {
        String name = database.config().get("database.dbname");
        AtomicBoolean isFound = new AtomicBoolean();
        state.log.forEachKeyWhere(
                table.topic,
                headers -> !table.matches(ChangeRecords.table(headers))
                        || (name != null && !name.equals(headers.get(ChangeRecords.DATABASE))),
                key -> isFound.set(true));
        return isFound.get();
    }

    /** Has a table copied again, or tells its readers that it has missed changes if it has no copies. */
    void startOver(StreamTable table, String reason) {
        if (table.phase() != Phase.WAITING) {
            if (table.selection.copies()) {
                LOG.warn("Table {} is copied again: {}.", table.name(), reason);
            } else {
                table.gap = reason;
            }
        }
        table.hasOutdatedKeys |= table.selection.copies()
                && table.schema != null
                && !table.schema.lacking(table.selection.key()).isEmpty();
        table.schema = null;
        table.enter(Phase.WAITING);
        inspectSoon();
    }

    /** Has the stream start from the present. */
    void startOver(String reason) throws InterruptedException {
        state.offset = null;
        isFresh = true;
        for (StreamTable table : state.tables()) {
            if (table.phase() != Phase.IMPORTED) {
                startOver(table, reason);
            }
        }
        state.publish();
    }

    /** Changes the database, after the state is stored that says what a crash would leave there. */
    private void prepare(List<StreamTable> passed, boolean mayPublish) throws Exception {
        List<StreamTable> unpublished = passed.stream()
                .filter(table -> Objects.requireNonNull(table.inspection).gap() != null)
                .toList();
        boolean copies = passed.stream().anyMatch(table -> table.selection.copies());
        boolean getsNewLog = isFresh && copies;
        if (isFresh) {
            require(catalog.awaitRelease());
            Optional.ofNullable(catalog.resources()).ifPresent(state.log::setResources);
            state.write(false);
            catalog.discardLog(copies);
            isFresh = false;
        }
        if (mayPublish && !unpublished.isEmpty()) {
            catalog.publish(selections(unpublished));
            List<Finding> ofServer = catalog.refresh();
            for (StreamTable table : unpublished) {
                var unused = check(table, ofServer);
            }
        }
        for (StreamTable table : passed) {
            Inspection now = Objects.requireNonNull(table.inspection);
            table.mayBeSkipped &= !getsNewLog || now.gap() != null;
            if (now.gap() == null && table.phase() == Phase.IMPORTED) {
                table.schema = table.schema == null ? null : table.schema.withIdsOf(now.tables());
                table.enter(Phase.DRAINING);
            } else if (now.gap() == null
                    && table.phase() == Phase.WAITING
                    && table.schema == null
                    && table.selection.copies()) {
                table.planCopy(now.tables());
            }
        }
    }

    private void cleanUp() throws Exception {
        for (StreamTable table : departed) {
            if (table.hasJoined) {
                catalog.unpublish(table.selection, selections(state.tables()));
                removeFormer(table);
            }
        }
        departed.clear();
        for (StreamTable table : state.joinedTables()) {
            if (table.phase() != Phase.IMPORTED && table.phase() != Phase.DRAINING) {
                removeFormer(table);
            }
        }
    }

    /** Its state is stored first, so that nothing needs the former log after a crash. */
    private void removeFormer(StreamTable table) throws Exception {
        StreamTable.Former former = table.former;
        if (former != null) {
            state.write(false);
            try (Catalog old = database.connect(former.names())) {
                var unused = old.refresh();
                old.removeResources();
            } catch (SQLException e) {
                LOG.warn(
                        "What the earlier feed of table {} has in the database could not be removed: {}",
                        table.name(),
                        e.getMessage());
            }
            table.former = null;
        }
    }

    /** Ends the stream's readers if there are findings. */
    void require(List<Finding> findings) {
        if (!findings.isEmpty()) {
            throw Finding.error(findings, database.config().getOrDefault("name", ""));
        }
    }

    private static List<Selection> selections(List<StreamTable> tables) {
        return tables.stream().map(table -> table.selection).toList();
    }
}
