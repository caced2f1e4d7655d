package io.millrace.app.pipeline;

import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.graph.Graph;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries the problems of a running pipeline's sources into its status. */
final class SourceProblems {
    private SourceProblems() {}

    /** What the sources that are starting wait for, such as a copy with its progress; null if none is. */
    static @Nullable String progress(Graph graph) {
        return graph.sources().stream()
                .map(node -> node.source().problem())
                .filter(Objects::nonNull)
                .filter(SourceProblem::isStarting)
                .map(SourceProblem::message)
                .distinct()
                .reduce((one, other) -> one + " " + other)
                .orElse(null);
    }

    /** A source that has failed is reported before one that is still connecting. */
    static PipelineStatus addTo(PipelineStatus status, Graph graph) {
        return addTo(
                status,
                graph.sources().stream().map(node -> node.source().problem()).filter(Objects::nonNull));
    }

    static PipelineStatus addTo(PipelineStatus status, Stream<SourceProblem> problems) {
        if (status.state() != PipelineStatus.State.RUNNING) {
            return status;
        }
        return problems.min(Comparator.comparing(SourceProblem::isStarting))
                .map(problem -> problem.isStarting()
                        ? status.with(PipelineStatus.State.STARTING, null)
                        : status.withSourceProblem(new PipelineStatus.Problem(
                                problem.message(), problem.hint(), problem.sinceMillis(), null)))
                .orElse(status);
    }
}
