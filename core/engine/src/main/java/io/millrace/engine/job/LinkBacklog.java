package io.millrace.engine.job;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.engine.align.Cut;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.SliceInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The rows that the linked sources of a slice have not read from their topics when a job starts. Such a source has a stored position, until it
 * has read them. Its table's writer is paused meanwhile, so the topic does not grow, and no newer row overtakes these.
 */
final class LinkBacklog implements AutoCloseable {
    private static final long WAIT_MILLIS = 50;

    private final JobPlan plan;
    private final int pipeline;
    private final LaneFrontiers stored;
    private final Map<Integer, Frontier> unread = new TreeMap<>();
    private final Semaphore changes = new Semaphore(0);

    /** Opened by the first epoch that reads, because the topic may get a table's difference until then. */
    private @Nullable SliceInput input;

    /** @param links those whose lane this task has */
    LinkBacklog(JobPlan plan, int pipeline, List<TableLink> links, LaneFrontiers stored) throws IOException {
        this.plan = plan;
        this.pipeline = pipeline;
        this.stored = stored;
        for (TableLink link : links) {
            Optional.ofNullable(stored.frontierOf(link.source())).ifPresent(from -> unread.put(link.source(), from));
        }
    }

    boolean isEmpty() {
        return unread.isEmpty();
    }

    /** Gives a slice the next rows. {@link #endEpoch} has to follow when it has run. */
    void feed(GraphSlice slice) throws InterruptedException {
        SliceInput own = input == null ? open(slice) : input;
        var unused = changes.tryAcquire(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        changes.drainPermits();
        if (own.ahead() != null && own.take(Cut.of(Map.of(), Set.of())) != SliceInput.Outcome.WAITING) {
            if (own.feed(slice) > 0) {
                changes.release();
            }
        }
    }

    private SliceInput open(GraphSlice slice) {
        JobPipeline own = plan.pipeline(pipeline);
        Map<Integer, Source> sources = new TreeMap<>();
        unread.forEach((source, from) -> {
            sources.put(source, plan.createSource((GraphNode.SourceNode)
                    plan.graph(pipeline).nodes().get(source)));
            from.positions().keySet().forEach(split -> slice.openSplit(source, split));
        });
        SliceInput opened = new SliceInput(
                plan.graph(pipeline),
                sources,
                new SliceInput.Setup(own.name(), Map.copyOf(unread), own.skips(), 0, changes::release));
        input = opened;
        return opened;
    }

    /** Returns the dead letters of the epoch. */
    List<DeadLetter> endEpoch(GraphSlice slice) {
        SliceInput own = Objects.requireNonNull(input);
        List<DeadLetter> letters = own.takeDeadLetters(slice);
        if (own.ahead() != null && own.unreadSources().isEmpty()) {
            unread.keySet().forEach(stored::remove);
            unread.clear();
            close();
        }
        return letters;
    }

    /** For a checkpoint. */
    void save() {
        if (input != null) {
            stored.save(input.frontiers());
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(input).ifPresent(SliceInput::close);
        input = null;
    }
}
