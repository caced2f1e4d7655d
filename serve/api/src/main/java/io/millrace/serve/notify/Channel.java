package io.millrace.serve.notify;

/** The way to one receiver. One thread calls it, with one message at a time, and tries again what has failed. */
@FunctionalInterface
public interface Channel {
    /**
     * Returns when the receiver has the message.
     *
     * @param isRetry whether an earlier attempt may have arrived without an answer
     */
    void send(Notification message, boolean isRetry) throws DeliveryException, InterruptedException;
}
