package io.millrace.server.decision;

import io.millrace.data.MillraceException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the stored states and the sources say about a pipeline and the version that is wanted. Many facts are costly, so a decision asks for those that it needs. */
public interface StartFacts {
    /** @param detail names the tables, or says what was lost */
    record OtherPipeline(String name, String detail) {}

    /**
     * What it costs to take tables over.
     *
     * @param predecessor describes the one that has written them
     * @param gap why that one's state cannot resume where it stopped; null if it can
     */
    record Succession(
            String predecessor, Harms harms, @Nullable String gap) {}

    String name();

    Consent consent();

    /** Why its state no longer fits its input; null if it does. */
    @Nullable
    String inputChange();

    Harms harmsOfRestart();

    /** Why its state or its code cannot be trusted; null if they can. */
    @Nullable
    MillraceException doubt();

    /** Whether another version is the current one. */
    boolean isEdit();

    /** From the last version to the wanted one. */
    EditFacts edit();

    /** Whether a stored version has written some of its tables. */
    boolean hasPredecessor();

    boolean isUnchangedReturn();

    Succession succession();

    /** The predecessor in which its SQL was rolled back. */
    Optional<String> rolledBackIn();

    /** A predecessor that has filled sinks outside Millrace by another query. */
    Optional<OtherPipeline> writerWithAnotherQuery();

    /** A pipeline that sends the results of the same query to the same sink, as after a file was copied. */
    Optional<String> original();

    /** A pipeline that the same edit has removed, and whose state includes events that this one would lack. */
    Optional<OtherPipeline> droppedHistory();
}
