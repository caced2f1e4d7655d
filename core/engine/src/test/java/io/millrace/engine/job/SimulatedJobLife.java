package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.TestGraphs;
import io.millrace.engine.change.NodeMatch;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.SettledState;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.SinkJournals;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** One life of {@link JobSimulationTest}. Each version of its query counts two thirds of the words. */
final class SimulatedJobLife {
    private static final int STEPS = 80;
    private static final int MAX_WORKERS = 5;
    private static final int MAX_ROUNDS = 1_000;
    private static final int WORDS = 30;
    private static final String NAME = "words";
    static final String TABLE = "counts";

    private final long seed;
    private final Random random;
    private final Path folder;
    private final SimulatedCounts destination;
    private final boolean isFolded;
    private final List<String> story = new ArrayList<>();
    private final List<Integer> events = new ArrayList<>();

    /** With their versions. */
    private final Map<MemorySource, Integer> sources = new HashMap<>();

    /** By version, the level of its counts. */
    private final Map<Integer, Integer> levels = new HashMap<>();

    private int version;
    private int newestVersion;
    private SimulatedJob.Spec spec;
    private SimulatedJob.@Nullable Checkpoint complete;
    private @Nullable SimulatedJob job;
    private long checkpoints;

    SimulatedJobLife(long seed, Path folder) {
        this.seed = seed;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.folder = folder;
        this.destination = new SimulatedCounts(random.nextBoolean());
        this.isFolded = random.nextBoolean();
        JobPlan first = plan(List.of(pipeline(0, DataflowPosition.initial(), false, null)));
        this.spec = new SimulatedJob.Spec(first, new MemoryJobLog(), null, List.of(), () -> {});
    }

    /** Returns the names of the writers that the destination has had. */
    Set<String> live() {
        try {
            for (int step = 0; step < STEPS; step++) {
                try {
                    step();
                } catch (Exception e) {
                    if (Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                            .noneMatch(SimulatedCounts.Outage.class::isInstance)) {
                        throw e;
                    }
                    kill("outage");
                }
            }
            destination.failAfter(-1);
            kill("end");
            catchUp();
            fetchState(true);
            catchUp();
            assertThat(destination.violations()).isEmpty();
            return destination.writers();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("with -Doracle.from=" + seed + ", after " + story, e);
        } finally {
            kill("done");
        }
    }

    private void step() throws Exception {
        switch (random.nextInt(25)) {
            case 0 -> kill("kill");
            case 1 -> destination.failAfter(random.nextInt(4));
            case 2 -> moveToSuccessor(false);
            case 3 -> fetchState(true);
            case 4 -> fetchState(false);
            case 5, 6, 7 -> edit();
            case 8, 9, 10, 11, 12, 13, 14 -> checkpoint(random.nextInt(6));
            default -> {
                addEvents();
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    assertThat(job().step()).isTrue();
                }
            }
        }
    }

    private SimulatedJob job() throws IOException {
        if (job == null) {
            job = new SimulatedJob(spec, 1 + random.nextInt(MAX_WORKERS), complete, null, random);
        }
        return job;
    }

    private void kill(String reason) {
        story.add(reason);
        if (job != null) {
            job.close();
            job = null;
        }
    }

    /** @param fate 0 if it is aborted, 1 if no task hears that it is complete */
    private void checkpoint(int fate) throws Exception {
        SimulatedJob.Checkpoint taken = job().checkpoint(++checkpoints);
        story.add("checkpoint of " + taken.state().epoch() + " (" + fate + ")");
        complete = fate > 0 ? taken : complete;
        if (fate > 1) {
            job().notifyCompleted(taken.id());
        }
    }

    private static Stream<String> counted(List<Integer> words, int ofVersion) {
        return words.stream().filter(word -> word % 3 != ofVersion % 3).map(word -> "w" + word);
    }

    private static void append(MemorySource source, List<Integer> words, int ofVersion) {
        source.append(
                "a",
                counted(words, ofVersion).map(word -> TestRow.insert(word, 1L)).toList());
    }

    private synchronized void addEvents() {
        List<Integer> added = random.ints(random.nextInt(10), 0, WORDS).boxed().toList();
        events.addAll(added);
        sources.keySet().removeIf(MemorySource::isClosed);
        sources.forEach((source, ofVersion) -> append(source, added, ofVersion));
    }

    private synchronized Source newSource(int ofVersion) {
        MemorySource source = new MemorySource(TestGraphs.WORDS, "a");
        append(source, events, ofVersion);
        sources.put(source, ofVersion);
        return source;
    }

    /** Also completes a checkpoint with an epoch. */
    private void catchUp() throws Exception {
        addEvents();
        Map<String, Long> expected = new TreeMap<>();
        counted(events, version).forEach(word -> expected.merge(word, 1L, Long::sum));
        for (int round = 0;
                round < MAX_ROUNDS && !(hasRun() && destination.counts().equals(expected));
                round++) {
            assertThat(job().step()).isTrue();
            checkpoint(2);
        }
        assertThat(destination.counts()).isEqualTo(expected);
    }

    private boolean hasRun() {
        return complete != null && complete.state().epoch() > 0;
    }

    /** Runs the job that hands over the state of the last complete checkpoint. */
    private StateExport export(String reason, @Nullable MemoryFolder returns, CarriedState.Export carried)
            throws Exception {
        kill(reason);
        MemoryJobLog log = (MemoryJobLog) spec.log();
        log.exported.clear();
        StateExchange exchange = new StateExchange(spec.imports(), returns, carried);
        try (SimulatedJob last = new SimulatedJob(spec, 1 + random.nextInt(MAX_WORKERS), complete, exchange, random)) {
            for (int round = 0; last.step(); round++) {
                assertThat(round).isLessThan(MAX_ROUNDS);
            }
        }
        StateExport export = new StateExport(spec.plan(), folder.resolve("spool"), returns);
        for (byte[] chunk : log.exported) {
            var unused = export.add(chunk);
        }
        assertThat(export.isComplete()).isTrue();
        return export;
    }

    /** Adds a candidate, or has the one that there is take over. */
    private void edit() throws Exception {
        if (spec.plan().size() == 1) {
            moveToSuccessor(true);
        } else if (hasCandidateCaughtUp()) {
            MemoryFolder shared = new MemoryFolder();
            try (StateExport export = export("switch", null, new CarriedState.Export(shared, Set.of(1), Set.of(0)))) {
                version = newestVersion;
                JobPlan next = plan(List.of(pipeline(version, export.position(1), false, null)));
                CarriedInput.Changes changes = new CarriedInput.Changes(true, 0, Set.of(), Map.of(), false, null);
                replaceJob(next, shared, List.of(new CarriedInput(shared, 1, changes, next, 0)));
            }
        }
    }

    /** Nothing else tells when a candidate that began with state has all its rows. */
    private boolean hasCandidateCaughtUp() throws Exception {
        if (spec.plan().pipeline(1).fill() == null) {
            return hasRun();
        }
        for (int rounds = random.nextInt(20); rounds > 0; rounds--) {
            assertThat(job().step()).isTrue();
        }
        checkpoint(2);
        JobStatus status = spec.log().lastStatus();
        return status != null && status.point() != null && status.point().haveCandidatesCaughtUp();
    }

    /** It drops a candidate that it has. */
    private void moveToSuccessor(boolean addsCandidate) throws Exception {
        if (!hasRun()) {
            return;
        }
        MemoryFolder shared = new MemoryFolder();
        try (StateExport export = export("carry", null, new CarriedState.Export(shared, Set.of(0), Set.of()))) {
            DataflowPosition position = export.position(0);
            int level = level(version);
            boolean isMigrated = random.nextBoolean();
            levels.put(version, isMigrated ? 1 + random.nextInt(3) : level);
            List<JobPipeline> pipelines = new ArrayList<>(
                    List.of(pipeline(version, position, false, isMigrated ? former(version, level, null) : null)));
            List<CarriedInput.Changes> changes =
                    new ArrayList<>(List.of(isMigrated ? migration(level, version, null) : CarriedInput.Changes.NONE));
            if (addsCandidate && random.nextBoolean()) {
                pipelines.add(pipeline(++newestVersion, DataflowPosition.initial(), true, null));
            } else if (addsCandidate) {
                newestVersion += 3 - (newestVersion - version) % 3; // it counts the same words
                Graph graph = plan(List.of(pipeline(newestVersion, position, true, null)))
                        .graph(0);
                List<String> before = graph.keys().subList(0, level(newestVersion) + 1);
                Migration.Fill fill = new Migration.Fill(1, Set.of(before.get(before.size() - 1)), Set.copyOf(before));
                pipelines.add(pipeline(newestVersion, position, true, former(version, level, fill)));
                changes.add(migration(level, newestVersion, fill));
            }
            JobPlan next = plan(pipelines);
            replaceJob(
                    next,
                    shared,
                    IntStream.range(0, changes.size())
                            .mapToObj(index -> new CarriedInput(shared, 0, changes.get(index), next, index))
                            .toList());
        }
    }

    private int level(int ofVersion) {
        return levels.computeIfAbsent(ofVersion, first -> 1 + random.nextInt(3));
    }

    private static JobPipeline.Former former(int ofVersion, int level, Migration.@Nullable Fill fill) {
        return new JobPipeline.Former(connectors -> graph(connectors, NAME + ofVersion, level), fill);
    }

    private CarriedInput.Changes migration(int fromLevel, int toVersion, Migration.@Nullable Fill fill) {
        List<NodeMatch> matches = List.of(
                new NodeMatch(0, 0, true, List.of(), true, true),
                new NodeMatch(fromLevel, level(toVersion), true, List.of(), true, true));
        return CarriedInput.Changes.of(new Migration(matches, Set.of(), fill), Map.of());
    }

    private void replaceJob(JobPlan next, MemoryFolder shared, List<CarriedInput> carried) {
        spec = new SimulatedJob.Spec(next, new MemoryJobLog(), null, carried, shared.files::clear);
        complete = null;
    }

    /** @param moves whether a new job starts from the state folder; after a backup, the old one continues */
    private void fetchState(boolean moves) throws Exception {
        if (!hasRun()) {
            return;
        }
        Path target = Files.createDirectories(folder.resolve("state" + story.size()));
        MemoryFolder returns = random.nextBoolean() ? new MemoryFolder() : null;
        try (StateExport export = export(moves ? "move" : "backup", returns, CarriedState.Export.NOTHING)) {
            export.write(0, target);
            JobPlan next = plan(List.of(pipeline(version, export.position(0), false, null)));
            try (SettledState state =
                    SettledState.open(target, NAME, next.graph(0).keys())) {
                assertThat(journal(state, next.graph(0))).isEqualTo(destination.counts());
                if (moves) {
                    upload(new StateImport(next, 0, state), next);
                }
            }
        }
    }

    private void upload(StateImport state, JobPlan next) throws Exception {
        MemoryJobLog log = new MemoryJobLog();
        MemoryFolder shared = new MemoryFolder();
        List<StateChunk> chunks = new ArrayList<>();
        state.write(chunks::add);
        int inTopic = random.nextInt(chunks.size() + 1);
        ChunkFiles.Receiver topic = chunk -> log.imported.add(chunk.encode());
        for (StateChunk chunk : chunks.subList(0, inTopic)) {
            topic.accept(chunk);
        }
        try (ChunkFiles files = new ChunkFiles(shared, topic)) {
            for (StateChunk chunk : chunks.subList(inTopic, chunks.size())) {
                files.add(chunk);
            }
        }
        spec = new SimulatedJob.Spec(next, log, shared, List.of(), shared.files::clear);
        complete = null;
    }

    private static Map<String, Long> journal(SettledState state, Graph graph) throws IOException {
        JournalCodec codec = SinkJournals.codec(graph, TABLE);
        List<JournalEntry> entries = new ArrayList<>();
        try (RowJournal journal = new RowJournal(state.files(), TABLE, codec.layout())) {
            assertThat(journal.isComplete()).as("the journal is complete").isTrue();
            try (Entries all = journal.read(RowJournal.ALL, RowJournal.ALL)) {
                for (JournalEntry entry = all.next(); entry != null; entry = all.next()) {
                    entries.add(entry);
                }
            }
        }
        return SimulatedCounts.lastCounts(entries.isEmpty() ? List.of() : List.of(codec.decode(entries)));
    }

    private JobPipeline pipeline(
            int ofVersion, DataflowPosition position, boolean isCandidate, JobPipeline.@Nullable Former former) {
        int level = level(ofVersion);
        int writers = isCandidate ? 1 : 1 + random.nextInt(MAX_WORKERS);
        story.add("version " + ofVersion + " with " + writers + " writers" + (former == null ? "" : ", from another"));
        return new JobPipeline(
                new Lineage(isCandidate ? NAME + "@next" : NAME, "v" + ofVersion),
                connectors -> graph(connectors, NAME + ofVersion, level),
                position,
                List.of(),
                ofVersion,
                new JobPipeline.Tables(
                        Map.of(), Map.of(), isFolded ? Set.of(TABLE) : Set.of(), Set.of(), Set.of(TABLE), Set.of()),
                () -> letters -> {},
                isCandidate,
                writers,
                former);
    }

    private JobPlan plan(List<JobPipeline> pipelines) {
        MemoryConnectors connectors = new MemoryConnectors().sink(TABLE, any -> destination.newSink());
        IntStream.rangeClosed(0, newestVersion)
                .forEach(each -> connectors.source(NAME + each, any -> newSource(each), Set.of(RowKind.INSERT)));
        return new JobPlan(pipelines, connectors, getClass().getClassLoader());
    }

    static Graph graph(Connectors connectors, String input, int level) {
        TableDefinition words = new TableDefinition(input, input, TestGraphs.WORDS, List.of(), List.of(), Map.of());
        TableDefinition counts =
                new TableDefinition(TABLE, TABLE, TestGraphs.COUNTS, List.of(), List.of("word"), Map.of());
        List<List<String>> columns = List.of(List.of("word"), List.of("n"));
        return TestGraphs.keyedWordCount(
                connectors.createSource(new SourceRequest(
                        words,
                        TestGraphs.WORDS,
                        columns,
                        List.of(),
                        List.of(true, true),
                        Map.of(),
                        Long.MAX_VALUE,
                        List.of())),
                connectors.createSink(
                        new SinkRequest(counts, TestGraphs.COUNTS, List.of(), Set.of(RowKind.UPDATE_AFTER))),
                level);
    }
}
