package io.millrace.dataflow;

/** Whether inputs with an idle timeout get rows. */
public enum Idleness {
    /** None has such a timeout. */
    NEVER,
    /** All have become idle, and have had no row since. */
    IDLE,
    ACTIVE;

    public Idleness and(Idleness other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
