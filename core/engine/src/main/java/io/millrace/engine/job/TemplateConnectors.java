package io.millrace.engine.job;

import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Lets the tasks of a process share one compiled graph. Its sources and sinks are never opened: each task makes its own from them.
 */
final class TemplateConnectors implements Connectors {
    private final Connectors real;

    TemplateConnectors(Connectors real) {
        this.real = real;
    }

    /** Remembers what the compiler tells a source. */
    final class SourceTemplate implements Source {
        private final SourceRequest request;
        private final Source sample;
        private boolean isMarkedAsVersions;
        private boolean allowsTruncations;

        private SourceTemplate(SourceRequest request) {
            this.request = request;
            this.sample = real.createSource(request);
        }

        SourceRequest request() {
            return request;
        }

        Source create() {
            Source source = real.createSource(request);
            if (isMarkedAsVersions) {
                source.markAsVersions();
            }
            if (sample.tagsSubstreams()) {
                source.tagSubstreams();
            }
            if (allowsTruncations) {
                source.allowTruncations();
            }
            return source;
        }

        @Override
        public void markAsVersions() {
            isMarkedAsVersions = true;
            sample.markAsVersions();
        }

        @Override
        public void allowTruncations() {
            allowsTruncations = true;
        }

        @Override
        public void tagSubstreams() {
            sample.tagSubstreams();
        }

        @Override
        public boolean tagsSubstreams() {
            return sample.tagsSubstreams();
        }

        @Override
        public boolean deletesUndecodableRows() {
            return sample.deletesUndecodableRows();
        }

        @Override
        public boolean holdsVersions() {
            return sample.holdsVersions();
        }

        @Override
        public boolean isDivisible() {
            return sample.isDivisible();
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            throw new IllegalStateException("a template is not read");
        }

        @Override
        public void close() {
            sample.close();
        }
    }

    final class SinkTemplate implements Sink {
        private final SinkRequest request;
        private final boolean isDivisible;
        private final boolean takesNetChanges;
        private final boolean discardsRows;

        private SinkTemplate(SinkRequest request) {
            this.request = request;
            this.discardsRows = real.discardsRows(request.table());
            try (Sink sample = real.createSink(request)) {
                this.isDivisible = sample.isDivisible();
                this.takesNetChanges = sample.takesNetChanges();
            }
        }

        boolean discardsRows() {
            return discardsRows;
        }

        Sink create() {
            return real.createSink(request);
        }

        @Override
        public boolean isDivisible() {
            return isDivisible;
        }

        @Override
        public boolean takesNetChanges() {
            return takesNetChanges;
        }

        @Override
        public void open() {
            throw new IllegalStateException("a template is not opened");
        }

        @Override
        public SinkWriter createWriter() {
            throw new IllegalStateException("a template is not written");
        }

        @Override
        public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
            throw new IllegalStateException("a template is not written");
        }

        @Override
        public void close() {}
    }

    @Override
    public Source createSource(SourceRequest request) {
        return new SourceTemplate(request);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        return new SinkTemplate(request);
    }

    @Override
    public @Nullable Lookups createLookups(LookupRequest request) {
        return real.createLookups(request);
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        return real.isBounded(table);
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return real.sourceRowKinds(table);
    }
}
