package io.millrace.engine.job;

import io.millrace.data.BatchCodec;
import io.millrace.data.Limits;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.InstanceId;
import io.millrace.engine.run.Lanes;
import io.millrace.engine.run.PartName;
import io.millrace.engine.run.TableCalls;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled pipelines of a job, and where their instances run. Immutable; the tasks of a process share it.
 *
 * <p>An epoch passes through <em>stages</em>, the {@linkplain WriterTask writers} if there are any, and then the tail.
 * All splits that are read from outside run in stage 0. A pipeline that
 * {@linkplain TableLink reads tables of the job} begins in the stage behind their sinks, and each of its levels is a further stage.
 */
public final class JobPlan {
    private final List<JobPipeline> pipelines;
    private final List<Graph> graphs = new ArrayList<>();
    private final List<TableLink> links = new ArrayList<>();
    private final int[] firstStages;
    private final Connectors connectors;
    private final ClassLoader classes;
    private final Lanes lanes;

    /**
     * @param pipelines each after those whose tables it reads
     * @param classes finds the classes of user-defined functions
     */
    public JobPlan(List<JobPipeline> pipelines, Connectors connectors, ClassLoader classes) {
        this.pipelines = List.copyOf(pipelines);
        this.connectors = connectors;
        this.classes = classes;
        this.lanes = lanesOf(pipelines);
        this.firstStages = new int[pipelines.size()];
        for (int reader = 0; reader < pipelines.size(); reader++) {
            graphs.add(pipelines.get(reader).compiler().apply(new TemplateConnectors(connectors)));

            for (GraphNode.SourceNode source : graph(reader).sources()) {
                link(reader, source);
            }
        }
    }

    private JobPlan(JobPlan other, List<JobPipeline> pipelines) {
        this.pipelines = List.copyOf(pipelines);
        this.connectors = other.connectors;
        this.classes = other.classes;
        this.lanes = lanesOf(pipelines);
        this.firstStages = other.firstStages;
        graphs.addAll(other.graphs);
        links.addAll(other.links);
    }

    private static Lanes lanesOf(List<JobPipeline> pipelines) {
        return Lanes.all(pipelines.stream()
                .mapToInt(each -> each.position().shards())
                .max()
                .orElse(Limits.SHARDS));
    }

    /** The same job from other states, given for each pipeline. */
    public JobPlan from(List<DataflowPosition> positions) {
        return new JobPlan(
                this,
                IntStream.range(0, size())
                        .mapToObj(index -> pipeline(index).from(positions.get(index)))
                        .toList());
    }

    /** As many as the pipeline with the most shards has. */
    public Lanes lanes() {
        return lanes;
    }

    private void link(int reader, GraphNode.SourceNode source) {
        String topic = pipeline(reader).tables().read().get(source.table());
        if (topic == null || !(source.source() instanceof TemplateConnectors.SourceTemplate template)) {
            return;
        }
        for (int writer = 0; writer < reader; writer++) {
            if (pipeline(writer).isCandidate() != pipeline(reader).isCandidate()) {
                continue; // a candidate needs all rows of a table, and nobody else may see its own
            }
            Map<String, String> written = pipeline(writer).tables().written();
            List<GraphNode.SinkNode> sinks = graph(writer).sinks().stream()
                    .filter(sink -> topic.equals(written.get(sink.table())))
                    .toList();
            Map<Integer, List<Integer>> columns = sinks.isEmpty() ? null : TableLink.match(sinks, template.request());
            if (columns != null) {
                links.add(new TableLink(
                        writer,
                        reader,
                        source.index(),
                        topic,
                        template.request().producedType(),
                        columns));
                for (GraphNode.SinkNode sink : sinks) {
                    firstStages[reader] = Math.max(
                            firstStages[reader],
                            firstStages[writer] + graph(writer).level(sink.index()) + 1);
                }
                return;
            }
        }
    }

    public int size() {
        return pipelines.size();
    }

    public JobPipeline pipeline(int index) {
        return pipelines.get(index);
    }

    /** Its sources and sinks cannot be used. */
    public Graph graph(int pipeline) {
        return graphs.get(pipeline);
    }

    /** That of the version whose state a pipeline has begun with. Each call compiles it. */
    Graph formerGraph(int pipeline) {
        return Objects.requireNonNull(pipeline(pipeline).former()).compiler().apply(new TemplateConnectors(connectors));
    }

    BatchCodec newCodec() {
        return new BatchCodec(classes);
    }

    /** Whether a stage of {@link WriterTask}s follows those that compute. It has the number {@link #stageCount}. */
    public boolean hasWriters() {
        return pipelines.stream().anyMatch(each -> each.writers() > 1);
    }

    /** The tail's place among the stages. */
    public int tailStage() {
        return stageCount() + (hasWriters() ? 1 : 0);
    }

    /** The number of stages that compute. */
    public int stageCount() {
        return IntStream.range(0, size())
                .map(index -> firstStages[index] + graph(index).levelCount())
                .max()
                .orElse(1);
    }

    /** Where a pipeline's shards of a level run; for level 0, its linked sources. */
    int stageOf(int pipeline, int level) {
        return firstStages[pipeline] + level;
    }

    /** The level of a pipeline's slices in a stage; -1 if it has none there. */
    int levelIn(int pipeline, int stage) {
        int level = stage - firstStages[pipeline];
        if (stage == 0) {
            return externalSources(pipeline).isEmpty() ? -1 : 0;
        }
        return level < 0 || level >= graph(pipeline).levelCount() ? -1 : level;
    }

    /** What runs in a stage, for people. */
    public String describe(int stage) {
        Set<String> parts = new LinkedHashSet<>();
        for (int index = 0; index < size(); index++) {
            int level = levelIn(index, stage);
            if (level == 0 && stage == 0) {
                externalSources(index).forEach(source -> parts.add("read " + source.table()));
            } else if (level == 0) {
                parts.add(pipeline(index).name() + ": input");
            } else if (level > 0) {
                Graph graph = graph(index);
                parts.add(graph.nodes().stream()
                        .filter(node -> graph.level(node.index()) == level
                                && node.inputs().stream().anyMatch(edge -> !edge.isForward()))
                        .map(GraphNode::name)
                        .distinct()
                        .collect(Collectors.joining(", ", pipeline(index).name() + ": ", "")));
            }
        }
        return String.join("; ", parts);
    }

    /** Some pipelines, and those that read their tables within the job. */
    public Set<String> withReaders(Set<String> names) {
        Set<String> all = new HashSet<>(names);
        for (TableLink link : links) { // in the order of their readers
            if (all.contains(pipeline(link.writer()).name())) {
                all.add(pipeline(link.reader()).name());
            }
        }
        return all;
    }

    List<TableLink> links() {
        return links;
    }

    /** By linked source of a pipeline, the index of the one that writes its table. */
    public Map<Integer, Integer> linkedWriters(int reader) {
        return links.stream()
                .filter(link -> link.reader() == reader)
                .collect(Collectors.toMap(TableLink::source, TableLink::writer));
    }

    @Nullable
    TableLink linkTo(int reader, int source) {
        return links.stream()
                .filter(link -> link.reader() == reader && link.source() == source)
                .findFirst()
                .orElse(null);
    }

    /** The sources of a pipeline that are not linked. */
    public List<GraphNode.SourceNode> externalSources(int pipeline) {
        return graph(pipeline).sources().stream()
                .filter(source -> linkTo(pipeline, source.index()) == null)
                .toList();
    }

    /** Those of them that are read only up to an {@link InputCut}. */
    public List<GraphNode.SourceNode> gatedSources(int pipeline) {
        return externalSources(pipeline).stream()
                .filter(source -> pipeline(pipeline).tables().gated().contains(source.table()))
                .toList();
    }

    public boolean isGated() {
        return IntStream.range(0, size()).anyMatch(index -> !gatedSources(index).isEmpty());
    }

    /** Whether its clock has to wait for its sources, since results depend on it. */
    boolean followsClock() {
        return graphs.stream().anyMatch(Graph::followsClock);
    }

    /** Whether readers see a pipeline's results, and a later change can take those back. */
    private boolean revisesResults(int pipeline) {
        return !pipeline(pipeline).isCandidate() && graph(pipeline).revisesResults();
    }

    /**
     * Whether a row that fails in a pipeline holds the job's output back. It does not while the pipeline, or one that it reads, has a candidate: that may be
     * the correction, and catches up only while the job delivers.
     */
    boolean waitsForFailingRows(int pipeline) {
        Set<String> names = pipelines.stream().map(JobPipeline::name).collect(Collectors.toSet());
        Set<String> edited = names.stream()
                .filter(name -> names.contains(JobPipeline.candidateName(name)))
                .collect(Collectors.toSet());
        return revisesResults(pipeline)
                && !withReaders(edited).contains(pipeline(pipeline).name());
    }

    /** Whether one such pipeline begins without state, and a commit of any size fits all sinks. Served tables and topics stage their rows in files. */
    boolean loadsResults() {
        return IntStream.range(0, size())
                        .anyMatch(index -> revisesResults(index)
                                && pipeline(index).position().epoch() == 0)
                && IntStream.range(0, size())
                        .allMatch(index -> collectedSinks(index).stream()
                                .allMatch(sink -> sink.sink().isDivisible()
                                        || pipeline(index).tables().written().containsKey(sink.table())));
    }

    /** A source that the caller may read, and has to close. */
    public Source createSource(GraphNode.SourceNode node) {
        return node.source() instanceof TemplateConnectors.SourceTemplate template ? template.create() : node.source();
    }

    /** The position of a source that has read all that its topics have now. */
    public Frontier endOf(int pipeline, int index) {
        GraphNode.SourceNode node =
                (GraphNode.SourceNode) graph(pipeline).nodes().get(index);
        try (Source source = createSource(node)) {
            List<LogEnds> ends = TableCalls.read(node.table(), source::logEnds);
            Map<String, Long> positions = new TreeMap<>();
            ends.forEach(log -> positions.putAll(log.positions()));
            return new Frontier(positions, Map.of(), source.notesAt(ends));
        }
    }

    /** The sinks of a pipeline that the tail or the writers deliver to, rather than each lane. */
    List<GraphNode.SinkNode> collectedSinks(int pipeline) {
        return graph(pipeline).sinks().stream()
                .filter(sink -> !isSinkDivided(pipeline, sink.index()))
                .toList();
    }

    /** The tables of a pipeline whose rows are kept in {@link JobJournals}, which do not see those of a divided sink. */
    List<String> journaledTables(int index) {
        JobPipeline own = pipeline(index);
        return graph(index).sinks().stream()
                .map(GraphNode.SinkNode::table)
                .distinct()
                .filter(table -> own.isCandidate() || own.tables().keyed().contains(table))
                .filter(table ->
                        graph(index).sinksOf(table).stream().noneMatch(sink -> isSinkDivided(index, sink.index())))
                .toList();
    }

    /** Whether a pipeline writes a served table that has no key. */
    boolean isAppendOnly(int pipeline, String table) {
        return pipeline(pipeline).tables().written().containsKey(table)
                && graph(pipeline).sinksOf(table).get(0).rows().key().isEmpty();
    }

    Sink createSink(GraphNode.SinkNode node) {
        return ((TemplateConnectors.SinkTemplate) node.sink()).create();
    }

    boolean discardsRows(int pipeline, int sink) {
        return ((GraphNode.SinkNode) graph(pipeline).nodes().get(sink)).sink()
                        instanceof TemplateConnectors.SinkTemplate template
                && template.discardsRows();
    }

    /** Whether the splits of a source are in several lanes. */
    boolean isDivided(int pipeline, int source) {
        return ((GraphNode.SourceNode) graph(pipeline).nodes().get(source))
                        .source()
                        .isDivisible()
                && linkTo(pipeline, source) == null;
    }

    /** The lane of a source that is not divided. */
    int laneOfSource(int pipeline, int source) {
        return lanes.spread(pipeline(pipeline).laneOffset() + source);
    }

    /** All readers of a partition have it in the same lane, so that one task can keep them at the same offset. */
    int laneOfSplit(int pipeline, int source, String split) {
        if (!isDivided(pipeline, source)) {
            return laneOfSource(pipeline, source);
        }
        int dash = split.lastIndexOf('-');
        String number = split.substring(dash + 1);
        boolean isNumbered = dash >= 0
                && !number.isEmpty()
                && number.length() < 10
                && number.chars().allMatch(Character::isDigit);
        return lanes.spread(
                isNumbered ? split.substring(0, dash).hashCode() + Integer.parseInt(number) : split.hashCode());
    }

    int laneOf(int pipeline, InstanceId instance) {
        return instance.shard() >= 0
                ? lanes.ofShard(instance.shard(), pipeline(pipeline).position().shards())
                : laneOfSplit(pipeline, instance.source(), instance.split());
    }

    int stageOfSource(int pipeline, int source) {
        return linkTo(pipeline, source) == null ? 0 : firstStages[pipeline];
    }

    int stageOf(int pipeline, PartName part) {
        InstanceId instance = part.instance();
        return instance != null && instance.shard() < 0
                ? stageOfSource(pipeline, instance.source())
                : stageOf(pipeline, part.level(graph(pipeline)));
    }

    /**
     * Whether each lane delivers its own rows to a sink, rather than the tail all of them. A key of inserted rows may come in any lane, and
     * only the tail knows whether a checkpoint ends within a cut.
     */
    boolean isSinkDivided(int pipeline, int index) {
        GraphNode.SinkNode sink = (GraphNode.SinkNode) graph(pipeline).nodes().get(index);
        return sink.sink().isDivisible()
                && !pipeline(pipeline).isCandidate()
                && (sink.rows().key().isEmpty() || !sink.rows().isInsertOnly())
                && !isGated();
    }
}
