package io.millrace.connect.feed;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table of a running pipeline that reads a feed. Tables that share a feed can declare different columns. */
public interface FeedReader {
    TableDefinition table();

    /** The table without the columns that this pipeline does not read. */
    default TableDefinition tableAsRead() {
        return table();
    }

    /** Sets what those who query the pipeline's results are told, although it is healthy. */
    default void setCaveats(List<String> caveats) {}

    /** The table as its feed sees it: with the feed's name and topic. */
    default TableDefinition tableOfFeed() {
        return table();
    }

    /** Says what the table is waiting for although nothing has failed, such as its first copy; null when that is over. */
    default void reportProgress(@Nullable String progress) {}

    /** Lets the pipeline read the topic; see {@link Feed#checksReaders}. */
    void admit();

    /** Whether the pipeline may be reading the topic, which it can also do while the feed is unable to check it. */
    default boolean isAdmitted() {
        return true;
    }

    /** Ends this pipeline with an error. The feed continues for the other readers. */
    void refuse(MillraceException reason);

    /** Marks the pipeline as unhealthy, because its rows may be wrong, and lets it run; null clears the mark. */
    void warn(@Nullable MillraceException reason);

    /** Says for how long the source has had events that the topic lacks; 0 if it has none. */
    default void reportLag(long millis) {}
}
