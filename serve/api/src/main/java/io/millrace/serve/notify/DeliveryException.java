package io.millrace.serve.notify;

import io.millrace.data.Secrets;

/** A message has not arrived. The text never has the receiver's address, which often holds a token. */
public final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isFinal;
    private final long pauseMillis;

    DeliveryException(String message, boolean isFinal, long pauseMillis) {
        super(Secrets.hide(message));
        this.isFinal = isFinal;
        this.pauseMillis = pauseMillis;
    }

    /** Whether the receiver refuses this very message, and would do so again. */
    public boolean isFinal() {
        return isFinal;
    }

    /** How long the receiver has asked to be left alone. */
    public long pauseMillis() {
        return pauseMillis;
    }
}
