package io.millrace.serve.alert;

import io.millrace.serve.notify.Receiver;
import org.jspecify.annotations.Nullable;

/**
 * How messages to a receiver have fared since the process started.
 *
 * @param failed attempts, not messages
 * @param problem why the last attempt failed; null if it did not
 */
public record ReceiverStatus(
        String name,
        Receiver.Kind kind,
        long sent,
        long failed,
        @Nullable String problem) {}
