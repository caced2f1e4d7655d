package io.millrace.backbone;

import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/** Tells the broker which records its compaction has to leave, because a reader would replay them after a crash. */
@FunctionalInterface
public interface CompactionHolds {
    CompactionHolds NONE = () -> partition -> Long.MAX_VALUE;

    /** The first offset of each partition that has to stay; {@code Long.MAX_VALUE} if none has. Called once for each pass over the logs. */
    ToLongFunction<TopicPartition> read();

    /** How many keys of a topic have a value; 0 if that is not known. A topic that has hardly more records is not compacted. */
    default long liveKeys(String topic) {
        return 0;
    }
}
