package io.millrace.connect.feed;

import org.jspecify.annotations.Nullable;

/**
 * Reads what is outside on a thread of its own and puts it into the log, from where pipelines read it as often as they need. All
 * pipelines and versions that read a table share one feed.
 */
public interface Feed extends AutoCloseable {
    /**
     * Reads on until the thread is interrupted. What fails for a reason that may pass is simply thrown: the feed is closed, made anew
     * and run again after a pause, and people are told what it waits for.
     *
     * @param position what {@link FeedOutput#write} was last told, by this process or an earlier one; null at the very first start
     * @throws io.millrace.data.MillraceException when trying again does not help; ends the pipelines with this message
     */
    void run(@Nullable String position, FeedOutput output) throws Exception;

    @Override
    void close();
}
