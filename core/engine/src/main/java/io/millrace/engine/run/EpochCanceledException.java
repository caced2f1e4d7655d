package io.millrace.engine.run;

import org.jspecify.annotations.NullMarked;

/** Thrown out of an epoch whose pipeline is being stopped. The epoch has no record yet, so a later start takes its input again. */
@NullMarked
public final class EpochCanceledException extends RuntimeException {
    private static final long serialVersionUID = 1;

    EpochCanceledException() {
        super("The epoch was canceled");
    }
}
