package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodingSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.dataflow.TableLog;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.TopicAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topics of a table, one split a partition, named {@code topic-partition}; positions are offsets. */
final class KafkaSource implements DecodingSource {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSource.class);

    private final SourceRequest request;
    private final Scan scan;
    private Supplier<EventDecoder> decoders;
    private Function<SourceRequest, Supplier<EventDecoder>> decodersFor;
    private final boolean isInsertOnly;
    private final boolean isUpsert;
    private boolean allowsTruncations;
    private boolean hasOneReader;

    /** Null unless it {@linkplain #isShareable is shareable}. */
    private @Nullable Supplier<TableLog> log;

    private volatile TableLog.@Nullable Reading shared;

    // Run state.
    private final Map<String, Uuid> topicIds = new ConcurrentHashMap<>();
    private final Map<Uuid, String> logIds = new ConcurrentHashMap<>();
    private final PartitionLag lag = new PartitionLag(this::measureLag);
    private final Map<String, PartitionSplit> splitsByName = new ConcurrentHashMap<>();
    private final List<KafkaReader> readers = new CopyOnWriteArrayList<>();
    private volatile @Nullable GroupOffsets groupOffsets;
    private volatile @Nullable OriginalEvents originalEvents;
    private Map<String, SplitNotes.Note> recalled = Map.of();
    private final Set<String> incompleteTopics = ConcurrentHashMap.newKeySet();

    private final MovedKeys movedKeys = new MovedKeys();

    /** By split, the event that was last found in place before reading began. */
    private final Map<String, LastEvent> intactEvents = new HashMap<>();

    private final @Nullable EventTraces traces;
    private final OpenTransactions transactions;
    private final LeaderProbe leaders;
    private boolean isFollowing;

    /** Null unless it reads only some partitions. */
    private @Nullable Predicate<String> restriction;

    private boolean hasRun;
    private volatile int partitionsAtStart;
    /** The topic if it is a served table, and empty otherwise. */
    private String location = "";

    private volatile boolean closed;

    /**
     * What is read and how.
     *
     * @param topics the topics
     * @param range from where to where
     * @param properties settings of Kafka's clients
     * @param discovery how often to look for new partitions; zero: never
     * @param parallelism number of readers; 0: as many as suit the machine
     * @param setUp run before anything is read: makes the topic of a table that is ours
     */
    record Scan(
            TopicSelection topics,
            ScanRange range,
            ClientProperties properties,
            Duration discovery,
            int parallelism,
            TopicSetUp setUp) {}

    /** @param decodersFor for this request, or one that needs more columns */
    KafkaSource(
            SourceRequest request,
            Scan scan,
            Function<SourceRequest, Supplier<EventDecoder>> decodersFor,
            boolean isInsertOnly,
            boolean isUpsert) {
        this.request = request;
        this.scan = scan;
        this.decoders = decodersFor.apply(request);
        this.decodersFor = decodersFor;
        this.isInsertOnly = isInsertOnly;
        this.isUpsert = isUpsert;
        this.traces = EventTraces.of(request.table().name());
        this.transactions =
                new OpenTransactions(scan.properties(), request.table().name(), splitsByName.values());
        this.leaders =
                new LeaderProbe(scan.properties(), request.table().name(), this::activeSplits, this::pollReaders);
    }

    private List<PartitionSplit> activeSplits() {
        return readers.stream().flatMap(KafkaReader::activeSplits).toList();
    }

    @Override
    public List<SourceBatch> decode(List<Event> events) {
        return GivenEvents.decode(events, request, decoders.get());
    }

    @Override
    public Optional<List<SourceReader>> follow(Map<String, Long> positions) throws InterruptedException {
        isFollowing = true;
        return Optional.of(createReaders(positions));
    }

    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) throws InterruptedException {
        List<SourceReader> own = createOwnReaders(positions);
        TableLog.Reading reading = shared;
        // Its own hold nothing until they run. The source still says what the topic is and where it ends.
        return reading == null ? own : reading.start(Objects.requireNonNull(log).get(), positions);
    }

    /**
     * Says, before it is read, that its topics keep all current rows of a keyed table.
     *
     * @param sources see {@link TopicTableLog}
     */
    void allowSharing(TableDefinition table, BiFunction<SourceRequest, EventMetadata, KafkaSource> sources) {
        if (scan.range().isEndless(request)
                && !scan.properties().hasInterceptors()
                && !scan.properties().commitsToGroup()) {
            log = () -> new TopicTableLog(this, table, sources);
        }
    }

    @Override
    public boolean isShareable() {
        return log != null;
    }

    @Override
    public void share(TableLog.Reading reading) {
        shared = reading;
    }

    /** Said before it is read. */
    void useOneReader() {
        hasOneReader = true;
    }

    private List<SourceReader> createOwnReaders(Map<String, Long> positions) throws InterruptedException {
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        List<TopicPartition> partitions;
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            if (!isFollowing) {
                scan.setUp().run(topics);
            }
            Collection<TopicDescription> found = topics.topics(scan.topics()).values();
            found.forEach(topic -> topicIds.put(topic.name(), topic.topicId()));
            partitions = TopicAdmin.partitions(found);
        }
        boolean discovers = scan.range().isEndless(request) && !scan.discovery().isZero();
        if (partitions.isEmpty()) {
            requireDiscovery(discovers);
        }
        StartingSplits starting = new StartingSplits(
                positions, recalled, hasRun, topicIds, request.table().name());
        partitionsAtStart = partitions.size();
        partitions = partitions.stream().filter(this::reads).toList();
        requireUnreplaced(starting.recreatedTopics(partitions));
        incompleteTopics.addAll(starting.goneTopicsWithEvents(partitions));
        List<PartitionSplit> splits = splits(partitions, starting, retries);
        if (!isInsertOnly && splits.size() > 1 && scan.properties().checksKeyPartitions()) {
            splits.forEach(split -> split.onNewEvents(this::checkKeys));
        }
        int count = readerCount(splits.size());
        Assignment assignment = new Assignment(count, this::reads);
        assignment.offer(partitions);
        Map<TopicPartition, PartitionSplit> byPartition = new HashMap<>();
        splits.forEach(split -> byPartition.put(split.partition(), split));
        for (int i = 0; i < count; i++) {
            List<PartitionSplit> mine =
                    assignment.take(i).stream().map(byPartition::get).toList();
            readers.add(new KafkaReader(this, mine, new Discovery(this, discovers, i, assignment)));
        }
        if (LocalLog.at(scan.properties().bootstrapServers()).isEmpty()) { // the embedded broker leads all partitions
            leaders.start();
        }
        List<SourceReader> all = new ArrayList<>(readers);
        if (isFollowing) {
            splits.forEach(PartitionSplit::follow);
            return all;
        }
        Map<String, Long> gone = starting.gone(partitions);
        if (!gone.isEmpty()) {
            all.add(new GoneSplits(gone, request.table().name()));
        }
        String groupId = scan.properties().groupId();
        if (groupId != null && scan.properties().commitsToGroup()) {
            groupOffsets = new GroupOffsets(scan.properties(), groupId);
        }
        return all;
    }

    @Override
    public boolean isDivisible() {
        return true;
    }

    @Override
    public void restrictTo(Predicate<String> splits) {
        restriction = splits;
    }

    private boolean reads(TopicPartition partition) {
        return restriction == null || restriction.test(PartitionSplit.nameOf(partition));
    }

    private void checkKeys(Events events) {
        if (initialRead() == InitialRead.INCOMPLETE) {
            movedKeys.add(events);
            requireOrderedKeys();
        }
    }

    private void requireOrderedKeys() {
        if (scan.properties().checksKeyPartitions()) {
            movedKeys.requireNone(request.table().name());
        }
    }

    /** Changes each of its decoders; before it is read. */
    void configureDecoders(UnaryOperator<EventDecoder> change) {
        decodersFor = decodersFor.andThen(plain -> () -> change.apply(plain.get()));
        decoders = decodersFor.apply(request);
    }

    /** A truncation is in one partition, and has no order with the events of others. */
    @Override
    public void allowTruncations() {
        allowsTruncations = true;
        configureDecoders(
                decoder -> decoder.applyingTruncations(() -> Math.max(partitionsAtStart, splitsByName.size()) <= 1));
    }

    /** Says, before it is read, that the topic is a served table: a new topic of that name replaces its rows, and does not continue them. */
    void readServedTable(String topic) {
        location = topic;
        Function<SourceRequest, Supplier<EventDecoder>> parsing = decodersFor;
        decodersFor = wanted -> {
            Supplier<EventDecoder> plain = parsing.apply(wanted);
            return () -> plain.get().copyingColumns(wanted);
        };
        decoders = decodersFor.apply(request);
    }

    @Override
    public String location() {
        return location;
    }

    /** @throws ChangedInputException if a served table was replaced after some of it had been read */
    void requireUnreplaced(Collection<String> renewedTopics) {
        if (!location.isEmpty() && !renewedTopics.isEmpty()) {
            throw new ChangedInputException("the table " + request.table().name() + " was rebuilt");
        }
    }

    @Override
    public @Nullable String logId(String split) {
        PartitionSplit known = splitsByName.get(split);
        Uuid id = known == null || known.hasEnd()
                ? null
                : topicIds.get(known.partition().topic());
        return id == null ? null : logIds.computeIfAbsent(id, Uuid::toString);
    }

    @Override
    public void sync(String split, long position) throws IOException {
        PartitionSplit known = splitsByName.get(split);
        LocalLog log = LocalLog.at(scan.properties().bootstrapServers()).orElse(null);
        if (known != null && log != null) {
            log.sync(known.partition(), position);
        }
    }

    @Override
    public Map<String, Long> latest() throws InterruptedException {
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        Map<String, Long> ends = new HashMap<>();
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            topics.ends(TopicAdmin.partitions(topics.describe(topicIds.keySet()).values()))
                    .forEach((partition, end) -> ends.put(PartitionSplit.nameOf(partition), end));
        }
        ends.forEach((split, end) -> {
            if (end > 0 && !splitsByName.containsKey(split) && scan.range().isEndless(request)) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "partition " + split + " is new, and is not read yet",
                        "It is found within 'scan.topic-partition-discovery.interval', or when the pipeline restarts.",
                        null);
            }
        });
        return ends;
    }

    @Override
    public List<LogEnds> logEnds() throws InterruptedException {
        if (!scan.range().isEndless(request)) {
            return List.of();
        }
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        List<LogEnds> all = new ArrayList<>();
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            scan.setUp().run(topics);
            for (TopicDescription topic : topics.topics(scan.topics()).values()) {
                Map<String, Long> ends = new HashMap<>();
                topics.ends(TopicAdmin.partitions(List.of(topic)))
                        .forEach((partition, end) -> ends.put(PartitionSplit.nameOf(partition), end));
                all.add(new LogEnds(topic.topicId().toString(), ends));
            }
        }
        return all;
    }

    @Override
    public String notesAt(List<LogEnds> ends) {
        Map<String, SplitNotes.Note> notes = new TreeMap<>();
        for (LogEnds log : ends) {
            log.positions()
                    .forEach((split, end) -> notes.put(
                            split,
                            new SplitNotes.Note(
                                    Uuid.fromString(log.logId()),
                                    end,
                                    Long.MAX_VALUE,
                                    PartitionCoverage.assumedUpTo(end))));
        }
        return SplitNotes.write(notes, Set.of());
    }

    private void requireDiscovery(boolean discovers) {
        if (!discovers) {
            throw new MillraceException(
                            ErrorCode.NOT_FOUND,
                            "no topic on Kafka at " + scan.properties().bootstrapServers() + " matches the "
                                    + scan.topics(),
                            "Create the topic first, or check 'topic-pattern'.",
                            null)
                    .with("table", request.table().name());
        }
        LOG.info(
                "No topic matches the {} yet (table={}).",
                scan.topics(),
                request.table().name());
    }

    private List<PartitionSplit> splits(List<TopicPartition> partitions, StartingSplits starting, BrokerRetries retries)
            throws InterruptedException {
        if (partitions.isEmpty()) {
            return List.of();
        }
        try (Fetcher fetcher = openFetcher(retries)) {
            OffsetLookup lookup = new OffsetLookup(fetcher, scan.range(), scan.properties(), topicIds);
            List<PartitionSplit> splits =
                    retries.retry(() -> starting.of(partitions, lookup, fetcher, request.limit()));
            for (PartitionSplit split : splits) {
                splitsByName.put(split.name(), split);
                LastEvent last = intactEvents.get(split.name());
                if (last != null && last.readTo() == split.position()) {
                    split.setLastEvent(last);
                }
            }
            return splits;
        }
    }

    /** A partition that was found while reading is read from its beginning, whatever the startup mode: it is all new. */
    PartitionSplit newSplit(TopicPartition partition, long beginning) {
        PartitionSplit split = new PartitionSplit(partition, beginning, Long.MAX_VALUE, request.limit());
        if (isFollowing) {
            split.follow();
        }
        splitsByName.put(split.name(), split);
        return split;
    }

    @Override
    public String notes(Map<String, Long> positions) {
        Map<String, Long> readByOthers = shared == null ? Map.of() : positions;
        return SplitNotes.write(splitsByName.values(), topicIds, incompleteTopics, readByOthers)
                + SplitNotes.writeMovedKeys(movedKeys.topics())
                + (restriction == null ? "" : SplitNotes.HAS_RUN + "\n");
    }

    @Override
    public void recall(String notes) {
        recalled = SplitNotes.read(notes);
        hasRun = !recalled.isEmpty() || notes.lines().anyMatch(SplitNotes.HAS_RUN::equals);
        if (restriction != null) {
            recalled.keySet().removeIf(restriction.negate());
        }
        movedKeys.report(SplitNotes.topicsWithMovedKeys(notes));
        requireOrderedKeys();
        incompleteTopics.clear();
        incompleteTopics.addAll(SplitNotes.incompleteTopics(notes));
    }

    /** Of partitions whose topic is the one that was read; another one of its name ends where it likes. */
    @Override
    public Map<String, Long> ends(Collection<String> splits) throws InterruptedException {
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        Map<String, Long> ends = new HashMap<>();
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            topics.ends(continued(topics, splits))
                    .forEach((partition, end) -> ends.put(PartitionSplit.nameOf(partition), end));
        }
        return ends;
    }

    /** The partitions of those splits whose topic exists, and is not known to have been recreated. */
    private List<TopicPartition> continued(TopicDirectory topics, Collection<String> splits)
            throws InterruptedException {
        Set<String> names = new HashSet<>();
        splits.forEach(split -> names.add(split.substring(0, split.lastIndexOf('-'))));
        List<TopicPartition> same = new ArrayList<>();
        for (TopicDescription topic : topics.describe(names).values()) {
            for (TopicPartition partition : TopicAdmin.partitions(List.of(topic))) {
                String split = PartitionSplit.nameOf(partition);
                SplitNotes.Note note = recalled.get(split);
                if (splits.contains(split) && (note == null || topic.topicId().equals(note.topicId()))) {
                    same.add(partition);
                }
            }
        }
        return same;
    }

    @Override
    public Set<String> replaced(Map<String, LastEvent> lastEvents) throws InterruptedException {
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        Map<TopicPartition, LastEvent> asked = new HashMap<>();
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            continued(topics, lastEvents.keySet())
                    .forEach(partition -> asked.put(partition, lastEvents.get(PartitionSplit.nameOf(partition))));
        }
        Set<String> splits = new HashSet<>();
        if (!asked.isEmpty()) {
            try (ReplacedEvents replaced = new ReplacedEvents(scan.properties(), retries)) {
                for (TopicPartition partition : replaced.among(asked)) {
                    splits.add(PartitionSplit.nameOf(partition));
                    asked.remove(partition);
                }
            }
        }
        asked.forEach((partition, event) -> intactEvents.put(PartitionSplit.nameOf(partition), event));
        return splits;
    }

    /** Compaction keeps the first offset of a log; retention and deletion, which take current rows, advance it. */
    @Override
    public boolean hasAllCurrentRows() throws InterruptedException {
        if (!isUpsert) {
            return false;
        }
        BrokerRetries retries =
                BrokerRetries.atStart(scan.properties(), request.table().name());
        try (TopicDirectory topics = new TopicDirectory(scan.properties(), retries)) {
            return topics
                    .beginnings(
                            TopicAdmin.partitions(topics.topics(scan.topics()).values()))
                    .values()
                    .stream()
                    .allMatch(offset -> offset == 0);
        }
    }

    /** Decoding is most of the work, so half of the cores read and the others process, unless the table says. */
    private int readerCount(int splits) {
        int wanted = scan.parallelism() > 0
                ? scan.parallelism()
                : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return hasOneReader ? 1 : Math.max(1, Math.min(wanted, splits));
    }

    Fetcher openFetcher(BrokerRetries retries) throws InterruptedException {
        return Fetcher.open(scan.properties(), ConsumerProfile.SOURCE, retries);
    }

    /** The ids of the topics that are read, by name; readers put in what they find. */
    Map<String, Uuid> topicIds() {
        return topicIds;
    }

    /** Of the partitions that it has found. */
    Set<String> splitNames() {
        return Set.copyOf(splitsByName.keySet());
    }

    Scan scan() {
        return scan;
    }

    SourceRequest request() {
        return request;
    }

    EventDecoder newDecoder() {
        return decoders.get();
    }

    /** A decoder of these columns in place of the needed ones. */
    EventDecoder newDecoder(List<Boolean> columns) {
        return decodersFor
                .apply(new SourceRequest(
                        request.table(),
                        request.producedType(),
                        request.paths(),
                        request.metadataKeys(),
                        columns,
                        request.neededFields(),
                        request.limit()))
                .get();
    }

    /** Equal for readers that can share fetches and decoding: with the same login, too. */
    Object sharingKey(Set<TopicPartition> partitions) {
        Map<String, String> options = new HashMap<>(request.table().options());
        options.keySet().removeIf(option -> option.startsWith("scan.") || option.equals("properties.group.id"));
        return List.of(
                options,
                request.table().physicalType(),
                request.table().primaryKey(),
                request.producedType(),
                request.metadataKeys(),
                request.neededFields(),
                // A retraction has to match its row in every column, regardless of which reader decoded them.
                isInsertOnly ? List.of() : request.needed(),
                allowsTruncations,
                partitions,
                Map.copyOf(topicIds));
    }

    void updateLag(String split, long events) {
        lag.update(split, events);
    }

    void trackLag(String split, LongSupplier events) {
        lag.track(split, events);
    }

    /** Has the readers take the partitions that were found for them. */
    void pollReaders() {
        readers.forEach(KafkaReader::pollSoon);
    }

    void finishLag(String split) {
        lag.finish(split);
    }

    private Map<String, Long> measureLag() throws InterruptedException {
        Map<String, Long> measured = new HashMap<>();
        if (!closed && waitingFor() == null) {
            ends(Set.copyOf(splitsByName.keySet())).forEach((name, end) -> {
                PartitionSplit split = Objects.requireNonNull(splitsByName.get(name));
                measured.put(name, Math.max(0, Math.min(end, split.end()) - split.position()));
            });
        }
        return measured;
    }

    boolean isUpsert() {
        return isUpsert;
    }

    boolean isFollowing() {
        return isFollowing;
    }

    /** Ends a reader if the source is closed, or has given up waiting for a partition. */
    void requireReadable() throws InterruptedException {
        if (closed) {
            throw new InterruptedException("the source was closed");
        }
        leaders.throwIfFailed();
    }

    /** Positions that are new without an epoch: those of the group would point into a topic that is not there any more. */
    void resetGroup(Collection<PartitionSplit> splits) {
        Map<String, Long> positions = new HashMap<>();
        splits.forEach(split -> positions.put(split.name(), split.start()));
        commit(positions);
    }

    /** Null if nobody has asked for traces. */
    @Nullable
    EventTraces traces() {
        return isFollowing ? null : traces;
    }

    @Override
    public void commit(Map<String, Long> positions) {
        if (traces != null) {
            traces.end(positions);
        }
        GroupOffsets group = groupOffsets;
        if (group == null) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        positions.forEach((name, position) -> {
            PartitionSplit split = splitsByName.get(name);
            // A position that has not been read yet is one in a topic that was made anew meanwhile.
            if (split != null && position <= split.position()) {
                Uuid topicId = topicIds.get(split.partition().topic());
                offsets.put(split.partition(), GroupOffsets.position(position, topicId));
            }
        });
        group.commit(offsets);
    }

    @Override
    public Map<Integer, DeadLetter> deadLetters(SourceBatch batch, SortedMap<Integer, String> reasons)
            throws InterruptedException {
        PartitionSplit split = splitsByName.get(batch.split());
        if (split == null) {
            return Map.of();
        }
        OriginalEvents events = originalEvents;
        if (events == null) {
            events = new OriginalEvents(this);
            originalEvents = events;
        }
        return events.find(split.partition(), batch, reasons);
    }

    @Override
    public @Nullable String waitingFor() {
        TableLog.Reading reading = shared;
        if (reading != null) {
            return reading.waitingFor();
        }
        String unavailable = leaders.waitingFor();
        if (unavailable != null) {
            return unavailable;
        }
        for (KafkaReader reader : readers) {
            String waitingFor = reader.waitingFor();
            if (waitingFor != null) {
                return waitingFor;
            }
        }
        return transactions.oldest(OpenTransactions.USUAL_AGE);
    }

    @Override
    public @Nullable String blockedBy() {
        return transactions.oldest(Duration.ZERO);
    }

    @Override
    public InitialRead initialRead() {
        TableLog.Reading reading = shared;
        if (reading != null) {
            return reading.initialRead();
        } else if (!readers.stream().allMatch(KafkaReader::hasReachedInitialEnds)) {
            return InitialRead.INCOMPLETE;
        }
        movedKeys.release();
        return InitialRead.COMPLETE;
    }

    @Override
    public OptionalLong includesEventsSinceMillis() {
        return splitsByName.values().stream()
                .mapToLong(split -> split.coverage().sinceMillis())
                .filter(millis -> millis != PartitionCoverage.FROM_BEGINNING)
                .max();
    }

    @Override
    public Map<String, Long> lag() {
        TableLog.Reading reading = shared;
        return reading == null ? lag.get() : reading.lag();
    }

    /** The transactions of a served table are this project's own, and short. */
    @Override
    public Map<String, Long> blockedEvents() {
        return location.isEmpty() ? transactions.blockedEvents() : Map.of();
    }

    @Override
    public void close() {
        closed = true;
        transactions.close();
        readers.forEach(KafkaReader::wakeUp);
        leaders.close();
        OriginalEvents events = originalEvents;
        if (events != null) {
            events.close();
        }
        GroupOffsets group = groupOffsets;
        if (group != null) {
            group.close();
        }
    }

    /** Prepares the topics of a table before they are used. */
    @FunctionalInterface
    interface TopicSetUp {
        TopicSetUp NONE = topics -> {};

        void run(TopicDirectory topics) throws InterruptedException;
    }
}
