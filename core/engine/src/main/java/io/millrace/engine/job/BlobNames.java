package io.millrace.engine.job;

/** The names of the blobs in a lane. Those of a pipeline begin with its index in the job. */
final class BlobNames {
    /** Followed by an epoch: output that may not have been delivered. */
    static final String OUTPUT = "output/";

    /** The tail's record of the checkpoint. */
    static final String CHECKPOINT = "checkpoint";

    /** In a {@link StateChunk}, whose bytes are then the name of one of the {@link ChunkFiles}. */
    static final String FILE = "file";

    private BlobNames() {}

    /** The prefix of all blobs of a pipeline. */
    static String of(int pipeline) {
        return pipeline + "/";
    }

    /** Followed by a {@link io.millrace.engine.run.PartName}: a part of a snapshot, as a state folder has it. */
    static String parts(int pipeline) {
        return of(pipeline) + "part/";
    }

    /** Followed by the name of a spilled file. */
    static String files(int pipeline) {
        return of(pipeline) + "file/";
    }

    /** The {@link ShardLog} since the lane's parts were taken. It never leaves the job. */
    static String log(int pipeline) {
        return of(pipeline) + "log";
    }

    /** The {@link io.millrace.engine.recovery.Frontier} of a source's splits in the lane, as JSON. */
    static String source(int pipeline, int source) {
        return sources(pipeline) + source;
    }

    /** In the tail of a job that leaves its state to another one: how many writers have the journals, as JSON. */
    static String writers(int pipeline) {
        return of(pipeline) + "writers";
    }

    /** In the tail or in a writer's lane, followed by the name of a file of a {@link io.millrace.engine.journal.RowJournal}. */
    static String journals(int pipeline) {
        return of(pipeline) + "journal/";
    }

    /** In the tail while the pipeline's {@link TableSwitch} may be unfinished: whether it replaces the table, as JSON. */
    static String switching(int pipeline) {
        return of(pipeline) + "switch";
    }

    /** Like {@link #journals}, of the version that the switch replaces. */
    static String previousJournals(int pipeline) {
        return switching(pipeline) + "/";
    }

    static String sources(int pipeline) {
        return of(pipeline) + "source/";
    }
}
