package io.millrace.serve.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables served here. The application registers a descriptor for each; a table that is registered fills at once
 * from the beginning of its topic, also when the topic is created later.
 */
public final class ServedTables {

    private static final Duration ENDS_PATIENCE = Duration.ofSeconds(5);
    private static final Duration CURRENT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_LAG = Duration.ofSeconds(10);

    private static final Duration BACK_PRESSURE_LAG = Duration.ofSeconds(1);

    private final ConcurrentSkipListMap<String, ServedTable> tables = new ConcurrentSkipListMap<>();
    private final Map<String, CompletableFuture<Void>> withheld = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> delayed = new ConcurrentHashMap<>();
    private final TableTopics topics;
    private final Object publication = new Object();
    private final AtomicLong revision = new AtomicLong();
    private final DiskPause pause = new DiskPause();

    private volatile ReadPoints readPoints = this::present;
    private volatile Map<String, String> heldWriters = Map.of();

    private volatile RowPolicies policies = RowPolicies.NONE;
    private volatile PolicyEvaluator policyEvaluator = PolicyEvaluator.NONE;
    private volatile ColumnTypes types = ColumnTypes.DEFAULT;
    private volatile Map<String, List<ServedIndex>> createdIndexes = Map.of();
    private TableIndexes.Compiler indexCompiler = TableIndexes.Compiler.COLUMNS;

    public ServedTables(TableTopics topics) {
        this.topics = topics;
    }

    /** Replaces what chooses the moments that statements and requests read. */
    public void setReadPoints(ReadPoints newReadPoints) {
        readPoints = newReadPoints;
    }

    /** The moments at which one statement reads these tables; see {@link ReadPoints#read}. */
    public ReadPoint read(List<ServedTable> wanted, boolean includeAcknowledged) {
        if (wanted.isEmpty()) {
            return new ReadPoint(Map.of(), List.of());
        }
        wanted.forEach(this::requireShown);
        wanted.forEach(ServedTable::awaitRevealed);
        ReadPoint point = readPoints.read(wanted, includeAcknowledged);
        wanted.forEach(this::requireShown);
        return new ReadPoint(point.moments(), withLagWarnings(point.warnings(), wanted));
    }

    /** Refuses reads of a table until {@link #showAgain}, because its topic is being replaced. */
    public void withhold(String name) {
        withheld.putIfAbsent(name, new CompletableFuture<>());
    }

    public void showAgain(String name) {
        Optional.ofNullable(withheld.remove(name)).ifPresent(shown -> shown.complete(null));
    }

    /** Has {@link #awaitShown} wait for some tables. Returns what ends that. */
    public Runnable delayReads(Set<String> names) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        names.forEach(name -> delayed.put(name, end));
        return () -> {
            names.forEach(name -> delayed.remove(name, end));
            end.complete(null);
        };
    }

    /** Waits a while for those of some tables that are withheld or delayed. Returns whether there were any. */
    public boolean awaitShown(Predicate<String> isWanted) {
        if (withheld.isEmpty() && delayed.isEmpty()) {
            return false;
        }
        CompletableFuture<?>[] ends = Stream.concat(withheld.entrySet().stream(), delayed.entrySet().stream())
                .filter(each -> isWanted.test(each.getKey()))
                .map(Map.Entry::getValue)
                .toArray(CompletableFuture<?>[]::new);
        var unused = ServedTable.await(CompletableFuture.allOf(ends), CURRENT_TIMEOUT);
        return ends.length > 0;
    }

    /**
     * A table on the heap that is not served, and follows no topic.
     *
     * @param rows the JSON of each, by that of its key
     */
    public TableMoment detached(TableDescriptor descriptor, Map<String, byte[]> rows) {
        ServedTable table =
                new ServedTable(descriptor, new Object(), topics, new DiskPause(), failed -> {}, this::types);
        table.indexes().declare(List.of(), TableIndexes.Compiler.COLUMNS);
        AtomicLong offset = new AtomicLong();
        ServedTable.commit(
                List.of(table),
                () -> rows.forEach((key, row) ->
                        table.apply(new TableRecord(key.getBytes(UTF_8), row, 0, 0, offset.getAndIncrement()))));
        table.settled();
        return table.moment();
    }

    private void requireShown(ServedTable table) {
        if (withheld.containsKey(table.descriptor().name())) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "Table " + table.descriptor().name() + " is being rewritten by ALTER TABLE.",
                    "Try again.",
                    null);
        }
    }

    /** See {@link ReadPoints#hold}. */
    public HeldPoint hold(List<ServedTable> first, boolean includeAcknowledged) {
        first.forEach(ServedTable::awaitRevealed);
        return readPoints.hold(
                all().stream()
                        .filter(table ->
                                !withheld.containsKey(table.descriptor().name()))
                        .toList(),
                first,
                includeAcknowledged);
    }

    public ReadPoint read(HeldPoint held, List<ServedTable> wanted) {
        ReadPoint point = held.read(
                wanted.stream().map(table -> table.descriptor().name()).collect(Collectors.toSet()));
        return new ReadPoint(point.moments(), withLagWarnings(point.warnings(), wanted));
    }

    /** The state that readers are told: the table's own, unless its pipeline has not run yet. */
    public TableState state(TableDescriptor table, TableState own) {
        return own.word() != TableState.Word.CURRENT
                ? own
                : readPoints
                        .pendingWriter(table)
                        .map(writer -> new TableState(TableState.Word.PENDING, own.sinceMillis(), writer, null))
                        .orElse(own);
    }

    /** Whether a table lacks its rows, because it is being rewritten, its pipeline has not run yet, or its reads fail. */
    public boolean isIncomplete(TableMoment table) {
        return withheld.containsKey(table.descriptor().name())
                || find(table.descriptor().name())
                        .filter(readPoints::failsReads)
                        .isPresent()
                || state(table.descriptor(), table.state()).word() == TableState.Word.PENDING;
    }

    /** See {@link ReadPoints#staleness}. */
    public List<String> staleness(ServedTable table) {
        return withLagWarnings(readPoints.staleness(table.descriptor()), List.of(table));
    }

    /** Whether the writer of a topic should wait for its table. Not for one that is loading, which can take minutes. */
    public boolean isBehind(String topic) {
        return topics.lag(topic).compareTo(BACK_PRESSURE_LAG) > 0
                && tables.values().stream()
                        .anyMatch(
                                table -> table.descriptor().topic().equals(topic) && table.awaitLoaded(Duration.ZERO));
    }

    /** The text has no current figure, since streams repeat a warning whenever it changes. */
    private List<String> withLagWarnings(List<String> warnings, List<ServedTable> wanted) {
        List<String> all = new ArrayList<>(warnings);
        for (ServedTable table : wanted) {
            if (table.isHeld()) {
                all.add("Table " + table.descriptor().name()
                        + " is stale: it waits for a pipeline that rebuilds its results on a Flink cluster.");
            }
            if (policies.heldBack().contains(table.descriptor().name())) {
                all.add("The earlier policies of table " + table.descriptor().name()
                        + " also apply, until the edit that has changed them has taken effect.");
            }
            if (table.lag().compareTo(MAX_LAG) > 0) {
                all.add("Table " + table.descriptor().name() + " is stale: this server is more than "
                        + MAX_LAG.toSeconds() + " seconds behind in applying its changes. If that lasts, give it more"
                        + " CPU or memory, or combine changes with mini-batches.");
            }
        }
        return all;
    }

    /** The default {@link ReadPoints}: the tables as they are now, on request with everything that is committed to their topics. */
    public ReadPoint present(List<ServedTable> wanted, boolean includeAcknowledged) {
        if (includeAcknowledged) {
            List<String> names =
                    wanted.stream().map(table -> table.descriptor().topic()).toList();
            if (!ServedTable.await(topics.current(names), CURRENT_TIMEOUT)) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "The tables did not catch up with " + String.join(", ", names) + " within "
                                + CURRENT_TIMEOUT.toSeconds() + " seconds.",
                        "Try again, or read without waiting. GET /health reports whether the broker is reachable.",
                        null);
            } else if (wanted.stream().anyMatch(ServedTable::hasEnded)) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "A table was rebuilt or replaced while the read waited for " + String.join(", ", names) + ".",
                        "Try again.",
                        null);
            }
        }
        return new ReadPoint(moment(wanted), List.of());
    }

    /**
     * Serves a table from now on. Registering an equal descriptor again changes nothing.
     *
     * @throws IllegalArgumentException when the name or the topic is served already with another description
     */
    public synchronized ServedTable register(TableDescriptor descriptor) {
        for (ServedTable table : tables.values()) {
            TableDescriptor other = table.descriptor();
            if (other.equals(descriptor)) {
                return table;
            }
            if (other.name().equals(descriptor.name()) || other.topic().equals(descriptor.topic())) {
                throw new IllegalArgumentException("Served already with another description: table=" + other.name()
                        + " topic=" + other.topic() + " asked=" + descriptor.name() + " of " + descriptor.topic()
                        + ". Give the new table its own name and topic.");
            }
        }
        ServedTable table = newTable(descriptor);
        tables.put(descriptor.name(), table);
        revision.incrementAndGet();
        topics.follow(table);
        return table;
    }

    /** Readers that hold the old table keep its rows, and their streams end. The name is served throughout. */
    private synchronized void reload(ServedTable old) {
        replace(old, old.descriptor());
    }

    /** Gives a table another description with the same name and topic. Readers find one of the two at every moment. */
    public synchronized void replace(TableDescriptor descriptor) {
        find(descriptor.name()).ifPresent(old -> replace(old, descriptor));
    }

    private void replace(ServedTable old, TableDescriptor descriptor) {
        // Checked first, because a new table that is held takes a share of the budget, which only its follower gives
        // back.
        if (old.equals(tables.get(descriptor.name()))) {
            ServedTable table = newTable(descriptor);
            tables.put(descriptor.name(), table);
            revision.incrementAndGet();
            old.end();
            topics.unfollow(old);
            topics.follow(table);
        }
    }

    /** Serves a table no longer; its topic keeps its rows. Does nothing for an unknown name. */
    public synchronized void remove(String name) {
        ServedTable table = tables.remove(name);
        if (table != null) {
            revision.incrementAndGet();
            table.end();
            topics.unfollow(table);
        }
    }

    /**
     * For pipelines in another process that fill tables from nothing, and whose progress only the caller knows. The tables of these topics are catching up,
     * even if they are empty, or are registered later. An append-only table shows its new rows meanwhile. Any other table that is held is
     * released when it has all that is in its topic now.
     *
     * @param writers by topic, the pipeline that writes it
     */
    public void holdOnly(Map<String, String> writers) {
        heldWriters = Map.copyOf(writers);
        for (ServedTable table : all()) {
            String writer = writers.get(table.descriptor().topic());
            TableState state = table.state();
            if (writer != null && !table.isHeld()) {
                Map<Integer, Long> ends = topics.ends(table.descriptor().topic(), ENDS_PATIENCE);
                if (ends != null) {
                    table.hold(writer, ends);
                }
            } else if (writer == null && table.isHeld() && state.word() == TableState.Word.CATCHING_UP) {
                endRefill(table, state.sinceMillis());
            }
        }
    }

    /** Any record of a held topic may be a partial result. */
    private ServedTable newTable(TableDescriptor descriptor) {
        policies = policies.covering(descriptor);
        ServedTable table = new ServedTable(descriptor, publication, topics, pause, this::reload, this::types);
        declareIndexes(table);
        String writer = heldWriters.get(descriptor.topic());
        if (writer != null) {
            table.hold(writer, Map.of());
        }
        return table;
    }

    /** Shows what a pipeline has written to a table since it started again, when all of it has been read. */
    private void endRefill(ServedTable table, long sinceMillis) {
        var unused = topics.current(List.of(table.descriptor().topic())).thenRun(() -> table.endRefill(sinceMillis));
    }

    /** Why no table takes changes; null if they do. */
    public @Nullable String problem() {
        TableState paused = pause.state();
        return paused == null ? null : paused.problem();
    }

    /** Done when all tables have all that is committed to their topics now. */
    public CompletableFuture<Void> current() {
        return topics.current(tables.values().stream()
                .map(table -> table.descriptor().topic())
                .toList());
    }

    /** Done when a table has all that is committed to its topic now. */
    public CompletableFuture<Void> current(TableDescriptor table) {
        return topics.current(List.of(table.topic()));
    }

    public PolicyEvaluator policyEvaluator() {
        return policyEvaluator;
    }

    public void setPolicyEvaluator(PolicyEvaluator evaluator) {
        policyEvaluator = evaluator;
    }

    public RowPolicies policies() {
        return policies;
    }

    public synchronized void setPolicies(RowPolicies declared) {
        RowPolicies all = declared;
        for (ServedTable table : tables.values()) {
            all = all.covering(table.descriptor());
        }
        policies = all;
    }

    /** By table, those of {@code CREATE INDEX}. The others are in the descriptors. */
    public Map<String, List<ServedIndex>> createdIndexes() {
        return createdIndexes;
    }

    /** Also compiles all expressions again, whose functions may have changed. */
    public synchronized void setCreatedIndexes(Map<String, List<ServedIndex>> byTable) {
        createdIndexes = Map.copyOf(byTable);
        tables.values().forEach(this::declareIndexes);
        revision.incrementAndGet();
    }

    public synchronized void setIndexCompiler(TableIndexes.Compiler compiler) {
        indexCompiler = compiler;
        tables.values().forEach(this::declareIndexes);
        revision.incrementAndGet();
    }

    private void declareIndexes(ServedTable table) {
        table.indexes().declare(createdIndexes.getOrDefault(table.descriptor().name(), List.of()), indexCompiler);
    }

    /** Rises after a table or an index has come or gone. */
    public long revision() {
        return revision.get();
    }

    public ColumnTypes types() {
        return types;
    }

    public void setTypes(ColumnTypes ofProject) {
        types = ofProject;
    }

    public Optional<ServedTable> find(String name) {
        return Optional.ofNullable(tables.get(name));
    }

    /** All tables by name. */
    public List<ServedTable> all() {
        return new ArrayList<>(tables.values());
    }

    /** Tables by name as they are now, between two epochs. No row is copied. */
    public Map<String, TableMoment> moment(Collection<ServedTable> wanted) {
        return ServedTable.moments(wanted);
    }

    public List<String> names() {
        return new ArrayList<>(tables.keySet());
    }

    /**
     * Waits until the tables hold everything that was committed to their topics when this was called: what a bounded
     * run does before it prints its final tables.
     *
     * @return false when the time was up first
     */
    public boolean awaitCurrent(Duration timeout) {
        return ServedTable.await(current(), timeout);
    }
}
