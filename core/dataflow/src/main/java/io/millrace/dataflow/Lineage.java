package io.millrace.dataflow;

/**
 * Says which epochs a number counts. A pipeline counts its epochs from 1 on, across restarts; when it begins anew, without its
 * state, it counts from 1 again, under another id.
 *
 * @param pipeline name of the pipeline, the same after every restart: who writes under it takes the right to write from
 *     whoever did before
 * @param id of the state that the epochs have led to
 */
public record Lineage(String pipeline, String id) {
    /** For the n-th INSERT into a table, from 1. Two INSERTs must not take each other for the same one that was started again. */
    public Lineage ofInsert(int number) {
        return number == 1 ? this : new Lineage(pipeline + "#" + number, id);
    }
}
