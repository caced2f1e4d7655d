package io.millrace.connect.mqtt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages on their way from the client's threads to the log. The broker sends no more than some of those that it wants to have
 * acknowledged; of the others (quality 0) some are left out while the log is so slow that they would fill the memory.
 */
final class Inbox {
    private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);
    private static final long MAX_BYTES = 64L << 20;

    /** What a message takes beside its bytes, roughly. */
    private static final int OVERHEAD_BYTES = 300;

    private final String table;
    private List<Message> waiting = new ArrayList<>();
    private long waitingBytes;
    private long leftOut;
    private @Nullable Throwable failure;

    Inbox(String table) {
        this.table = table;
    }

    synchronized void add(Message message) {
        if (message.qos() == 0 && waitingBytes > MAX_BYTES) {
            leftOut++;
            return;
        }
        waiting.add(message);
        waitingBytes += message.payload().length + OVERHEAD_BYTES;
        notifyAll();
    }

    /** Nothing more will come. */
    synchronized void fail(Throwable cause) {
        failure = cause;
        notifyAll();
    }

    /** All that are there; waits until there is one. */
    synchronized List<Message> take() throws Exception {
        while (waiting.isEmpty()) {
            if (failure != null) {
                throw new ConnectionLost(failure);
            }
            wait();
        }
        if (leftOut > 0) {
            LOG.warn(
                    "{} messages of quality 0 for table {} were lost, because they arrived faster than the log could store them.",
                    leftOut,
                    table);
            leftOut = 0;
        }
        List<Message> taken = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        return taken;
    }

    /** The broker has gone, or has sent us away. */
    static final class ConnectionLost extends Exception {
        private static final long serialVersionUID = 1;

        ConnectionLost(Throwable cause) {
            super("the MQTT broker has closed the connection: " + cause.getMessage(), cause);
        }
    }
}
