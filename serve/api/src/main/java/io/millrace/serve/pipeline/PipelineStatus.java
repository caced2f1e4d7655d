package io.millrace.serve.pipeline;

import io.millrace.data.Secrets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a pipeline says about itself at one moment. All row counts are totals since the pipeline started; rates are
 * computed here, from two samples.
 *
 * @param name unique among the pipelines of this process
 * @param note one sentence for people, for example why the pipeline failed; null for none
 * @param latencyP50Millis median time from an event's arrival in the log to its result, null until there is one
 * @param epochs epochs committed (checkpoints, on Flink)
 * @param deadLetters events given up on, each kept in the dead-letter topic
 * @param alerts rows written to tables of alerts
 * @param isCatchingUp whether it still works through events that were there before it started; false if it does not know
 * @param problem what keeps the pipeline, or the newest version of its SQL, from running; null if nothing does
 * @param committedEpoch the last epoch of which all has arrived, counted over restarts; null if no state is kept
 * @param snapshot the newest one; null if there is none
 * @param restarts how often it was started again after a failure
 * @param next a version of its SQL that is to take over; null if there is none
 * @param hasWorkLeft whether events wait to be read or delivered, or it waits for a system outside
 * @param freshness how current its results are while it runs
 * @param sourceProblem why its rows, or those of one of its sources, may be stale or wrong although it runs; null if they are not
 */
public record PipelineStatus(
        String name,
        Engine engine,
        State state,
        @Nullable String note,
        long uptimeMillis,
        List<Node> nodes,
        List<Edge> edges,
        List<Split> sources,
        @Nullable Double latencyP50Millis,
        @Nullable Double latencyP99Millis,
        long epochs,
        long deadLetters,
        long alerts,
        boolean isCatchingUp,
        @Nullable Problem problem,
        @Nullable Long committedEpoch,
        @Nullable Snapshot snapshot,
        long restarts,
        @Nullable Next next,
        boolean hasWorkLeft,
        Freshness freshness,
        @Nullable Problem sourceProblem) {

    public PipelineStatus {
        nodes = List.copyOf(nodes);
        edges = List.copyOf(edges);
        sources = List.copyOf(sources);
    }

    /** A pipeline without a problem. */
    public PipelineStatus(
            String name,
            Engine engine,
            State state,
            @Nullable String note,
            long uptimeMillis,
            List<Node> nodes,
            List<Edge> edges,
            List<Split> sources,
            @Nullable Double latencyP50Millis,
            @Nullable Double latencyP99Millis,
            long epochs,
            long deadLetters,
            long alerts) {
        this(
                name,
                engine,
                state,
                note,
                uptimeMillis,
                nodes,
                edges,
                sources,
                latencyP50Millis,
                latencyP99Millis,
                epochs,
                deadLetters,
                alerts,
                false,
                null,
                null,
                null,
                0,
                null,
                false,
                Freshness.CURRENT,
                null);
    }

    /** A pipeline that has not run yet. */
    public static PipelineStatus notStarted(String name) {
        return new PipelineStatus(
                name, Engine.NATIVE, State.STARTING, null, 0, List.of(), List.of(), List.of(), null, null, 0, 0, 0);
    }

    /** The same pipeline, which does or does not work through old events. */
    public PipelineStatus catchingUp(boolean newIsCatchingUp) {
        return with(state, newIsCatchingUp, problem, committedEpoch, snapshot, restarts, next);
    }

    /** The same pipeline, which can go on after a restart. */
    public PipelineStatus lasting(long newCommittedEpoch, @Nullable Snapshot newSnapshot) {
        return with(state, isCatchingUp, problem, newCommittedEpoch, newSnapshot, restarts, next);
    }

    /** The same pipeline, which has or has not done all that there is to do. */
    public PipelineStatus withWorkLeft(boolean newHasWorkLeft) {
        return withProgress(newHasWorkLeft, freshness);
    }

    /** The same pipeline, with what it has left to do and how current it is. */
    public PipelineStatus withProgress(boolean newHasWorkLeft, Freshness newFreshness) {
        return withInput(note, newHasWorkLeft, newFreshness, sourceProblem);
    }

    /** The same pipeline, with a source that is not up to date. */
    public PipelineStatus withSourceProblem(Problem newSourceProblem) {
        return withInput(note, hasWorkLeft, freshness, newSourceProblem);
    }

    /** The same pipeline, with another sentence for people. */
    public PipelineStatus withNote(String newNote) {
        return withInput(newNote, hasWorkLeft, freshness, sourceProblem);
    }

    private PipelineStatus withInput(
            @Nullable String newNote,
            boolean newHasWorkLeft,
            Freshness newFreshness,
            @Nullable Problem newSourceProblem) {
        return new PipelineStatus(
                name,
                engine,
                state,
                newNote,
                uptimeMillis,
                nodes,
                edges,
                sources,
                latencyP50Millis,
                latencyP99Millis,
                epochs,
                deadLetters,
                alerts,
                isCatchingUp,
                problem,
                committedEpoch,
                snapshot,
                restarts,
                next,
                newHasWorkLeft,
                newFreshness,
                newSourceProblem);
    }

    /** The same pipeline, started again so often. */
    public PipelineStatus restarted(long newRestarts) {
        return with(state, isCatchingUp, problem, committedEpoch, snapshot, newRestarts, next);
    }

    /** The same pipeline, with a version that is to take over. */
    public PipelineStatus followedBy(@Nullable Next newNext) {
        return with(state, isCatchingUp, problem, committedEpoch, snapshot, restarts, newNext);
    }

    /** The same pipeline as its supervisor sees it. */
    public PipelineStatus with(State newState, @Nullable Problem newProblem) {
        return with(newState, isCatchingUp, newProblem, committedEpoch, snapshot, restarts, next);
    }

    private PipelineStatus with(
            State newState,
            boolean newIsCatchingUp,
            @Nullable Problem newProblem,
            @Nullable Long newCommittedEpoch,
            @Nullable Snapshot newSnapshot,
            long newRestarts,
            @Nullable Next newNext) {
        return new PipelineStatus(
                name,
                engine,
                newState,
                note,
                uptimeMillis,
                nodes,
                edges,
                sources,
                latencyP50Millis,
                latencyP99Millis,
                epochs,
                deadLetters,
                alerts,
                newIsCatchingUp,
                newProblem,
                newCommittedEpoch,
                newSnapshot,
                newRestarts,
                newNext,
                hasWorkLeft,
                newState == State.RUNNING ? freshness : Freshness.CURRENT,
                sourceProblem);
    }

    /**
     * The pipeline's state on the disk.
     *
     * @param atMillis when it was whole
     * @param tookMillis how long it took to write; null if an earlier process wrote it
     */
    public record Snapshot(
            long atMillis, long bytes, @Nullable Long tookMillis) {}

    /**
     * A version that works through its input while the one before runs on.
     *
     * @param sinceMillis when it was begun
     * @param rowsIn what it has read since its last start
     * @param rowsLeft what is there and not read yet; null if that is not known
     * @param problem what keeps it from running; null if nothing does
     */
    public record Next(
            long sinceMillis,
            long rowsIn,
            @Nullable Long rowsLeft,
            @Nullable Problem problem) {}

    /**
     * What is wrong with a pipeline.
     *
     * @param message what happened and where, one or more lines
     * @param hint what to do about it; null if there is nothing to say
     * @param sinceMillis when it happened
     * @param retryAtMillis when the pipeline is tried again; null if it waits for its file or a command
     */
    public record Problem(
            String message,
            @Nullable String hint,
            long sinceMillis,
            @Nullable Long retryAtMillis) {
        public Problem {
            message = Secrets.hide(message);
            hint = Secrets.hideIn(hint);
        }
    }

    /** Where the pipeline runs: in this process, or in a job on a Flink cluster. */
    public enum Engine {
        NATIVE,
        FLINK;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Where the pipeline is in its life. */
    public enum State {
        STARTING,
        RUNNING,
        /** Failed, and tried again at a time that its problem names. */
        WAITING,
        STOPPING,
        /** By somebody who asked for it. */
        STOPPED,
        FINISHED,
        /** For good: until its file is saved or somebody starts it again. */
        FAILED;

        /** Whether a pipeline that should run is as it should be; one that starts is not yet. */
        public boolean isHealthy() {
            return this != STARTING && this != WAITING && this != FAILED;
        }

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What a node does. */
    public enum Kind {
        SOURCE,
        OPERATOR,
        SINK;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A node of the graph.
     *
     * @param id unique in its pipeline and stable while it runs
     * @param name a few words for people, for example {@code TUMBLE 1 HOUR by country}
     * @param title the name without column names that the planner has made up; metrics keep using the name
     * @param lateRows rows dropped because they came behind the watermark
     * @param stateRows rows or keys held, 0 for a node without state
     * @param eventTime null for a node that does not wait for the watermark
     * @param includesEventsSinceMillis null unless it is a source that was not read from its beginning
     * @param leftOutRows of a sink, how many rows an error leaves out of its table at present
     * @param commitPath null unless it is the sink of a served table, and has resumed
     * @param cpuSeconds what it has used in epochs, with the projections and filters before it
     * @param place of an operator, its clause as {@code file:line:column}
     */
    public record Node(
            String id,
            String name,
            String title,
            Kind kind,
            long rowsIn,
            long rowsOut,
            long lateRows,
            long stateRows,
            long stateBytes,
            @Nullable EventTime eventTime,
            @Nullable Long includesEventsSinceMillis,
            long leftOutRows,
            @Nullable CommitPath commitPath,
            @Nullable Double cpuSeconds,
            @Nullable String place) {}

    /** Where the epochs of a served table become durable, and why there. */
    public record CommitPath(String backend, String reason) {}

    /**
     * How far a node is in event time.
     *
     * @param watermarkMillis null before there is one, and after the end of its input
     * @param firesAtMillis where its next window ends; null if that depends on the rows
     */
    public record EventTime(
            @Nullable Long watermarkMillis, @Nullable Long firesAtMillis) {}

    /** Only an active split can hold the watermark back. */
    public enum Activity {
        ACTIVE,
        IDLE,
        ENDED;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Rows that went from one node to another. */
    public record Edge(String from, String to, long rows) {}

    /**
     * A split of a source.
     *
     * @param node id of the source's node
     * @param topic the topic or path it reads
     * @param split the partition or file
     * @param lag events whose results are not delivered yet, null when unknown
     * @param watermarkMillis event time up to which the split is complete, null before the first event
     */
    public record Split(
            String node,
            String topic,
            String split,
            @Nullable Long lag,
            @Nullable Long watermarkMillis,
            long rows,
            Activity activity) {}
}
