package io.millrace.connect.commits;

import io.millrace.base.FileAppend;
import io.millrace.dataflow.EpochInputs;
import io.millrace.kafka.LocalLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * What a commit was computed from, beyond the inputs of its writer's earlier commits.
 *
 * @param positions in topics of this broker. The commit counts only if they survive
 * @param records of the pipeline's epoch log, with a path relative to the broker's folder. A recovery restores them
 */
record CommitInputs(List<Position> positions, @Nullable FileAppend records) {
    static final CommitInputs NONE = new CommitInputs(List.of(), null);

    /** @param end the offset behind the last event that was read */
    record Position(TopicPartition partition, Uuid topicId, long end) {}

    /** Leaves out the positions in other brokers. */
    static CommitInputs of(EpochInputs.Unsynced inputs, LocalLog log) {
        List<Position> positions = new ArrayList<>();
        for (EpochInputs.Position read : inputs.positions()) {
            int dash = read.split().lastIndexOf('-');
            String topic = read.split().substring(0, Math.max(0, dash));
            Uuid id = log.topicId(topic);
            if (!id.equals(Uuid.ZERO_UUID) && id.toString().equals(read.logId())) {
                int number = Integer.parseInt(read.split().substring(dash + 1));
                positions.add(new Position(new TopicPartition(topic, number), id, read.end()));
            }
        }
        FileAppend records = inputs.records();
        return new CommitInputs(
                positions,
                records == null
                        ? null
                        : new FileAppend(
                                absolute(log.folder()).relativize(absolute(records.file())),
                                records.offset(),
                                records.bytes()));
    }

    /** The file with a path that is relative to the broker's folder. */
    static Path resolve(LocalLog log, Path relative) {
        return absolute(log.folder()).resolve(relative).normalize();
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
