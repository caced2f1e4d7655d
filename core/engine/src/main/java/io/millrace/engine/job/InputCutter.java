package io.millrace.engine.job;

import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.align.AcknowledgedInput;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.DatabaseInput;
import io.millrace.engine.align.Member;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.align.Timeline;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.DatabaseSources;
import io.millrace.engine.run.InputProbe;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the server does for the input of a job: it runs the feeds of its sources, and chooses its {@link InputCut}s as a member of the
 * timeline. Used by one thread, except for {@link #caveats}.
 */
public final class InputCutter implements AutoCloseable {
    /** Enough for the cuts of some minutes. A point of an older cut is published without what it says about the input. */
    private static final int MAX_REMEMBERED = 4_096;

    private static final long DISCOVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The clock of a job that follows it moves in such steps. */
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final JobPlan plan;
    private final Timeline timeline;
    private final List<Input> inputs = new ArrayList<>();
    private final String idPrefix = UUID.randomUUID() + "/";
    private final NavigableMap<Long, Issued> issued = new TreeMap<>();
    private final Map<Integer, String> tableSources = new TreeMap<>();
    private final Map<Integer, Source> sources = new TreeMap<>();

    /** What keeps the gated sources of halted pipelines where they are. */
    private final List<InputCut.SourceCut> haltedSources = new ArrayList<>();

    private final DatabaseSources databases;
    private final Member member;

    private final InputProbe<AcknowledgedInput> probe;
    private @Nullable Cut lastCut;
    private @Nullable Long completeMillis;
    private long probedNanos;
    private List<DatabaseInput> databaseInputs = List.of();
    private boolean hasStarted;
    private long discoveredNanos;
    private long lastNumber;
    private List<InputCut.SourceCut> lastSources = List.of();

    /** A source of the job. Its place among all of them is its index on the timeline. */
    private static final class Input {
        final int pipeline;
        final int node;
        final Source source;
        Source.@Nullable Ingestion ingestion;
        List<LogEnds> logs = List.of();
        final Map<String, Long> ends = new TreeMap<>();
        long watermarkMillis = Long.MIN_VALUE;

        Input(int pipeline, int node, Source source) {
            this.pipeline = pipeline;
            this.node = node;
            this.source = source;
        }
    }

    /** @param hasCaughtUp whether it has all upstream tables as they were when their writers had caught up */
    public record Issued(Cut cut, boolean hasCaughtUp) {}

    /** The feeds of some pipelines have failed. The cutter cannot be used further, except to close it. */
    public static final class FailedInputException extends Exception {
        private static final long serialVersionUID = 1;
        private final transient Map<String, Exception> causes;

        FailedInputException(Map<String, Exception> causes) {
            super(causes.toString());
            this.causes = causes;
        }

        /** By pipeline. */
        public Map<String, Exception> causes() {
            return causes;
        }
    }

    /**
     * @param check whether all pipelines of the job can read a table
     * @param halted the pipelines whose feeds it does not run, and whose gated sources get nothing
     */
    public InputCutter(JobPlan plan, Timeline timeline, String job, Member.SchemaCheck check, Set<String> halted) {
        this.plan = plan;
        this.timeline = timeline;
        for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
            if (halted.contains(plan.pipeline(pipeline).name())) {
                for (GraphNode.SourceNode node : plan.gatedSources(pipeline)) {
                    haltedSources.add(new InputCut.SourceCut(pipeline, node.index(), Map.of(), Long.MIN_VALUE));
                }
                continue;
            }
            for (GraphNode.SourceNode node : plan.externalSources(pipeline)) {
                String topic = plan.pipeline(pipeline).tables().read().get(node.table());
                if (topic != null && plan.gatedSources(pipeline).contains(node)) {
                    tableSources.put(inputs.size(), topic);
                }
                Source source = plan.createSource(node);
                sources.put(inputs.size(), source);
                inputs.add(new Input(pipeline, node.index(), source));
            }
        }
        this.databases = new DatabaseSources(sources);
        this.member = timeline.join(new Member.Setup(
                "input of " + job, tableSources, Map.of(), job, check, Integer.MAX_VALUE, () -> {}, Map::of));
        this.probe = new InputProbe<>(job, InstantSource.system(), member::acknowledgedInput, () -> {});
    }

    /**
     * Returns the next cut; null if the last one still holds.
     *
     * @param delivered by pipeline, how far the job has come
     */
    public @Nullable InputCut next(IntFunction<PipelineProgress> delivered) throws Exception {
        boolean isReadable = true;
        Map<String, Exception> failures = new TreeMap<>();
        for (Input input : inputs) {
            try {
                isReadable &= ingest(input, positions(delivered.apply(input.pipeline), input.node));
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                failures.putIfAbsent(plan.pipeline(input.pipeline).name(), e);
            }
        }
        if (!failures.isEmpty()) {
            throw new FailedInputException(failures);
        }
        if (!hasStarted) {
            hasStarted = true;
            databaseInputs = databases.subscribe(() -> {});
            member.readDatabases(databaseInputs);
        }
        return isReadable && (!tableSources.isEmpty() || !databases.isEmpty() || !haltedSources.isEmpty())
                ? cut()
                : null;
    }

    /** Returns whether the input may be read. */
    private boolean ingest(Input input, Map<String, Long> delivered) throws Exception {
        if (!hasStarted) {
            input.ingestion = input.source.ingest(delivered);
        }
        Source.Ingestion ingestion = input.ingestion;
        if (ingestion == null) {
            return true;
        }
        ingestion.delivered(delivered);
        return ingestion.isReadable();
    }

    private static Map<String, Long> positions(PipelineProgress progress, int source) {
        return progress.splits().stream()
                .filter(split -> split.counters().source() == source)
                .collect(Collectors.toMap(
                        split -> split.counters().split(), PipelineProgress.Split::position, Math::min));
    }

    private @Nullable InputCut cut() throws Exception {
        List<Integer> gated = sources.keySet().stream().filter(this::isGated).toList();
        if (lastNumber == 0 || System.nanoTime() - discoveredNanos > DISCOVERY_NANOS) {
            discoveredNanos = System.nanoTime();
            for (int index : gated) {
                discover(inputs.get(index));
            }
        }
        Cut next = member.next(splits(gated), Set.of(), false);
        if (next != null) {
            take(next, gated);
        }
        Cut cut = lastCut;
        if (cut == null) {
            return null;
        }
        boolean hasTimePassed = followProbe(cut);
        if (next == null && !hasTimePassed) {
            return null;
        }

        List<InputCut.SourceCut> now = Stream.concat(
                        gated.stream()
                                .map(inputs::get)
                                .map(input -> new InputCut.SourceCut(
                                        input.pipeline, input.node, new TreeMap<>(input.ends), input.watermarkMillis)),
                        haltedSources.stream())
                .toList();
        // Most cuts of a quiet project take nothing new. The job keeps the last one, which then stands for the newer
        // points.
        boolean isNew = lastNumber == 0 || hasTimePassed || !now.equals(lastSources);
        lastSources = now;
        lastNumber += isNew ? 1 : 0;
        issued.put(lastNumber, new Issued(cut, cut.isAtBoundaries() && member.hasTakenCaughtUpTables()));
        issued.headMap(lastNumber - MAX_REMEMBERED).clear();
        return isNew ? new InputCut(idPrefix + lastNumber, now, completeMillis) : null;
    }

    private void take(Cut cut, List<Integer> gated) {
        cut.limits().forEach((split, end) -> inputs.get(split.source()).ends.put(split.split(), end));
        cut.watermarks().forEach((index, millis) -> inputs.get(index).watermarkMillis = millis);
        member.completed(cut, splits(gated), Set.of());
        member.committed(cut, Map.of(), Map.of());
        lastCut = cut;
    }

    /** Returns whether the cut is complete up to a later time than before. A halted source is complete up to none. */
    private boolean followProbe(Cut cut) {
        InputProbe.Answer<AcknowledgedInput> answer = probe.answer();
        if (answer != null && answer.ends().isIncludedIn(cut)) {
            probe.end();
            completeMillis = haltedSources.isEmpty() ? answer.atMillis() : Long.MIN_VALUE;
            return true;
        }
        boolean isDue = completeMillis == null
                || (plan.followsClock() && haltedSources.isEmpty() && System.nanoTime() - probedNanos >= PROBE_NANOS);
        if (isDue && !probe.isOpen()) {
            probedNanos = System.nanoTime();
            probe.start();
        }
        return false;
    }

    /** A table whose writer has no points is read like any other topic. */
    private boolean isGated(int index) {
        String topic = tableSources.get(index);
        return topic == null ? databases.has(index) : timeline.writerOf(topic) != null;
    }

    private static void discover(Input input) throws Exception {
        List<LogEnds> found = input.source.logEnds();
        if (!found.stream()
                .map(LogEnds::logId)
                .toList()
                .equals(input.logs.stream().map(LogEnds::logId).toList())) {
            input.ends.clear();
        }
        input.logs = found;
    }

    private List<SplitState> splits(List<Integer> gated) {
        List<SplitState> splits = new ArrayList<>();
        for (int index : gated) {
            Input input = inputs.get(index);
            for (LogEnds log : input.logs) {
                for (String split : log.positions().keySet()) {
                    long position = input.ends.getOrDefault(split, 0L);
                    splits.add(
                            new SplitState(new SplitName(index, split), log.logId(), position, position, false, false));
                }
            }
        }
        return splits;
    }

    /** The cut with an id; null if another instance has issued it, or long ago. */
    public @Nullable Issued find(@Nullable String id) {
        return id != null && id.startsWith(idPrefix) ? issued.get(Long.valueOf(id.substring(idPrefix.length()))) : null;
    }

    /** The databases that a pipeline reads; known after the first {@link #next}. */
    public List<DatabaseInput> databases(String pipeline) {
        return databaseInputs.stream()
                .filter(database -> indexesOf(pipeline).anyMatch(database::has))
                .toList();
    }

    /** The {@link Source#caveats} of a pipeline's sources. */
    public List<String> caveats(String pipeline) {
        return indexesOf(pipeline)
                .boxed()
                .flatMap(index -> inputs.get(index).source.caveats().stream())
                .distinct()
                .toList();
    }

    /** The earliest {@link Source#behindSinceMillis} of a pipeline's sources. */
    public long behindSinceMillis(String pipeline) {
        return indexesOf(pipeline)
                .mapToLong(index -> inputs.get(index).source.behindSinceMillis())
                .reduce(Long.MAX_VALUE, Math::min);
    }

    private IntStream indexesOf(String pipeline) {
        return IntStream.range(0, inputs.size())
                .filter(index ->
                        plan.pipeline(inputs.get(index).pipeline).name().equals(pipeline));
    }

    /** What keeps the next cut from being made, for people; null if nothing does. */
    public @Nullable String waitingFor() {
        return Stream.concat(
                        Stream.ofNullable(member.obstacle()),
                        inputs.stream()
                                .filter(input -> input.ingestion != null)
                                .map(input -> input.source.waitingFor()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Those of the feeds of a pipeline. */
    public List<SourceProblem> problems(int pipeline) {
        return inputs.stream()
                .filter(input -> input.pipeline == pipeline && input.ingestion != null)
                .map(input -> input.source.problem())
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>(List.of(probe::close, databases::close, () -> member.close(false)));
        inputs.forEach(input -> steps.add(input.source::close));
        CloseSteps.runAll(steps);
    }
}
