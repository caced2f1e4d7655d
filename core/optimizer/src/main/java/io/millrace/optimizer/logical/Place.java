package io.millrace.optimizer.logical;

/** A part of the text of a statement. */
public interface Place {
    /** The error as users see it, which points here. */
    RuntimeException error(PlanningException cause);
}
