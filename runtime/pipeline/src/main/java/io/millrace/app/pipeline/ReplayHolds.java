package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.kafka.InternalTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the compaction of served tables and feeds behind what their readers would replay. It asks the state folders, so it also holds for
 * a pipeline that has failed or has not started yet. One instance serves one pass of the compaction.
 */
final class ReplayHolds implements ToLongFunction<TopicPartition> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayHolds.class);

    /** A pipeline that has had nothing to replay for this time holds nothing, so one that was stopped does not fill the disk. */
    private static final Duration IDLE = Duration.ofHours(1);

    /** A running pipeline deletes files while they are read. */
    private static final int ATTEMPTS = 5;

    private final Path states;
    private @Nullable Map<String, Long> bySplit;

    /** @param states has a folder for each pipeline */
    ReplayHolds(Path states) {
        this.states = states;
    }

    @Override
    public long applyAsLong(TopicPartition partition) {
        if (!InternalTopics.holdsRows(partition.topic())) {
            return Long.MAX_VALUE;
        }
        try {
            if (bySplit == null) {
                bySplit = readAll();
            }
            return bySplit.getOrDefault(partition.topic() + "-" + partition.partition(), Long.MAX_VALUE);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} is not compacted, because {} cannot be read: {}", partition, states, e.toString());
            return 0;
        }
    }

    private Map<String, Long> readAll() throws IOException {
        Map<String, Long> positions = new HashMap<>();
        FileTrees.subdirectories(states).forEach(pipeline -> add(pipeline, positions));
        return positions;
    }

    /** A state that cannot be read cannot be replayed either, and its pipeline reports that. */
    private static void add(Path pipeline, Map<String, Long> positions) {
        long idleSinceMillis = System.currentTimeMillis() - IDLE.toMillis();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                PipelineManifest manifest = new PipelineFolder(pipeline).manifest();
                for (String version : List.of(
                        manifest.versions().current(), manifest.versions().next())) {
                    String folder = manifest.folders().get(version);
                    if (folder != null && manifest.removal() == null) {
                        StoredProgress.replayPositions(pipeline.resolve(folder), idleSinceMillis)
                                .forEach((split, position) -> positions.merge(split, position, Math::min));
                    }
                }
                return;
            } catch (IOException | RuntimeException e) {
                LOG.debug("The state in {} cannot be read.", pipeline, e);
            }
        }
    }
}
