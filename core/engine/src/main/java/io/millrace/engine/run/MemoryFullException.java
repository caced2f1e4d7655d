package io.millrace.engine.run;

/** Thrown out of an epoch when the pipeline is to end for want of memory. */
final class MemoryFullException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MemoryFullException(Throwable cause) {
        super("The memory is full", cause);
    }

    MemoryFullException() {
        super("The memory is full");
    }
}
