package io.millrace.engine.job;

import io.millrace.dataflow.Idleness;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.LoadedTables;
import io.millrace.engine.run.SplitAlignment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the {@link Conductor} knows of one pipeline from the reports of all tasks, and what it tells them next. */
final class PipelineFeedback {
    private final List<Integer> sources;
    private final LoadedTables loaded;
    private final SplitAlignment alignment;

    /** By linked source, the pipeline that writes its table. */
    private final Map<Integer, PipelineFeedback> writers = new HashMap<>();

    private final Set<Integer> announcedEnds = new HashSet<>();
    private final Map<Integer, Long> movedWatermarks = new HashMap<>();
    private Report.OfPipeline last = Report.OfPipeline.NOTHING;

    /** @param earlier those of the pipelines before this one */
    PipelineFeedback(JobPlan plan, int pipeline, List<PipelineFeedback> earlier) {
        Graph graph = plan.graph(pipeline);
        this.sources = graph.sources().stream().map(GraphNode::index).toList();
        this.loaded = LoadedTables.of(graph);
        this.alignment = new SplitAlignment(graph);
        plan.links().stream()
                .filter(link -> link.reader() == pipeline)
                .forEach(link -> writers.put(link.source(), earlier.get(link.writer())));
    }

    void take(Report.OfPipeline report) {
        last = report;
        movedWatermarks.putAll(report.exchangeWatermarks());
    }

    private boolean hasEnded(int source) {
        PipelineFeedback writer = writers.get(source);
        return writer == null ? !last.openSources().contains(source) : writer.haveAllEnded();
    }

    boolean haveAllEnded() {
        return sources.stream().allMatch(this::hasEnded);
    }

    private boolean isRead(int source) {
        PipelineFeedback writer = writers.get(source);
        return writer == null
                ? !last.unreadSources().contains(source)
                : writer.sources.stream().allMatch(writer::isRead);
    }

    boolean hasBacklog() {
        return last.hasBacklog();
    }

    /** For the next epoch, once all tasks have reported. No source ends while any backlog is read. */
    Tick.ForPipeline next(boolean readsBacklog) {
        Set<Integer> ended = sources.stream()
                .filter(source -> !readsBacklog && hasEnded(source))
                .filter(announcedEnds::add)
                .collect(Collectors.toSet());
        boolean isLoading = !loaded.tables().stream().allMatch(this::isRead);
        Tick.ForPipeline next = new Tick.ForPipeline(
                ended,
                isLoading,
                last.idleness() == Idleness.IDLE, // any epoch may bring the first rows
                isLoading ? loaded.events() : Set.of(),
                isLoading || !alignment.isAsked() ? Set.of() : alignment.splitsAhead(last.splits()),
                Map.copyOf(movedWatermarks));
        movedWatermarks.clear();
        return next;
    }
}
