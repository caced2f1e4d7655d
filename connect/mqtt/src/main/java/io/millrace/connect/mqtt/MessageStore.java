package io.millrace.connect.mqtt;

import io.millrace.base.Futures;
import io.millrace.base.Threads;
import io.millrace.connect.feed.FeedOutput;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Writes messages to the log and acknowledges them as one step. A feed is stopped by an interrupt; if that came in between, the broker
 * would send again what the log already has.
 */
final class MessageStore {
    /** How long a stop waits for the step. After that the log is taken to be away, and messages may repeat as after a crash. */
    private static final long STOP_SECONDS = 3;

    private MessageStore() {}

    static void store(List<Message> messages, FeedOutput output, String table) throws Exception {
        FutureTask<Boolean> step = new FutureTask<>(() -> {
            output.write(messages.stream().map(Message::event).toList(), null);
            messages.forEach(message -> message.acknowledge().run());
            return true;
        });
        Thread writer = Threads.startDaemon("feed " + table + " writer", step);
        try {
            Futures.get(step);
        } catch (InterruptedException stop) {
            TimeUnit.SECONDS.timedJoin(writer, STOP_SECONDS);
            writer.interrupt();
            TimeUnit.SECONDS.timedJoin(writer, 1);
            throw stop;
        }
    }
}
