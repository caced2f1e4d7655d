package io.millrace.engine.run;

import io.millrace.base.Threads;
import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** The readers of a pipeline's sources, and the threads or jobs that run them. */
final class SourceReaders {
    private final Graph graph;
    private final SourceFeeds feeds;
    private final SourcePacing pacing;
    private final List<Reading> readings = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;

    SourceReaders(Graph graph, SourceFeeds feeds, SourcePacing pacing) {
        this.pacing = pacing;
        this.graph = graph;
        this.feeds = feeds;
    }

    /** @param positions where the splits of a source are read from, by its index */
    void create(IntFunction<Map<String, Long>> positions) {
        for (GraphNode.SourceNode node : graph.sources()) {
            feeds.addSource(node.index());
            Map<String, Long> from = positions.apply(node.index());
            for (SourceReader reader :
                    TableCalls.read(node.table(), () -> node.source().createReaders(from))) {
                feeds.addReader(node.index());
                readings.add(new Reading(node, reader, output(node.index(), reader)));
            }
        }
    }

    private SplitOutput output(int source, SourceReader reader) {
        if (reader instanceof PolledReader polled && polled.canBePolled()) {
            PolledReading reading = new PolledReading(feeds, source, polled, pacing);
            feeds.addPolled(reading);
            return reading;
        }
        return feeds.output(source);
    }

    List<Reading> all() {
        return readings;
    }

    void start(String pipeline) {
        pacing.start(readings);
        for (Reading reading : readings) {
            String name = pipeline + "-read-" + reading.source().table();
            if (reading.output() instanceof PolledReading polled) {
                polled.start(name, this::fail);
            } else {
                threads.add(Threads.startDaemon(name, () -> read(reading)));
            }
        }
    }

    private void read(Reading reading) {
        try {
            reading.reader().run(reading.output());
            hasRead(reading);
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** A reader whose source was closed under it may complain in any way: that is how it was asked to end. */
    private void fail(Throwable failure) {
        if (!isStopped && !(failure instanceof InterruptedException)) {
            feeds.fail(failure);
        }
    }

    /** Nothing more comes from a reader. */
    void hasRead(Reading reading) {
        feeds.readerDone(reading.source().index(), reading.output());
    }

    void stop() {
        isStopped = true;
        for (Reading reading : readings) {
            if (reading.output() instanceof PolledReading polled) {
                polled.stop();
            }
        }
        graph.sources().forEach(source -> source.source().close());
        threads.forEach(Thread::interrupt);
    }
}
