package io.millrace.dataflow;

/**
 * A reader that is told when its splits have grown, and so needs no thread of its own. The engine either calls {@link #run}, or {@link
 * #poll} many times and then {@link #endPolling}. These calls come from any thread, but one at a time.
 */
public interface PolledReader extends SourceReader {
    /** As the result of {@link #poll}: all splits have ended. */
    long ENDED = -1;

    /** As the result of {@link #poll}: there is nothing to do until the reader calls {@link Output#wake}, or the engine wants more. */
    long IDLE = Long.MAX_VALUE;

    /** False if this reader has to wait for its events in {@link #run} after all. */
    boolean canBePolled();

    /**
     * Hands over a limited amount of what is there, by the rules of {@link #run}. It does not wait for events, but may wait for an answer
     * from outside, and is then interrupted when the engine stops.
     *
     * @param output the same in every call
     * @return the milliseconds after which it wants to be polled again, {@link #IDLE} or {@link #ENDED}
     */
    long poll(Output output) throws Exception;

    /** Releases what polls have opened, also after one has failed. */
    void endPolling();

    /** Its {@code emit} never waits, so a reader has to ask {@link #hasRoom} before it reads. */
    interface Output extends SplitOutput {
        /** Has the reader polled soon. From any thread; it does not block. */
        void wake();

        /** If this is false, the engine polls again when there is room. It does so too when {@link #heldBack} splits are wanted again. */
        boolean hasRoom();

        /** Whether a statement or an epoch that is under way waits for events of this source. */
        boolean isAwaited();

        /** Whether {@link #defers} is ever true. */
        boolean isPaced();

        /**
         * Whether new events are to stay unread for now, so that the next epoch takes more of them. If so, the engine polls again when it
         * wants them. A reader that is catching up does not ask.
         */
        boolean defers(long unreadEvents);
    }
}
