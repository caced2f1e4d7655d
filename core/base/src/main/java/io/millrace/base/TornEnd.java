package io.millrace.base;

import static io.millrace.base.FrameFormat.HEADER_BYTES;

import java.nio.ByteBuffer;

/**
 * Decides whether a crash explains a frame of a log that is not intact. A crash leaves two things in the part that was not synced:
 *
 * <ul>
 *   <li>The file ends within the frame.
 *   <li>A block of the disk was not written, and reads as zeros: all of it, or from where the file ended when the block was last
 *       written, which is the start of a frame. Later blocks may have been written, so intact frames may follow.
 * </ul>
 *
 * Everything else is damage. A log does not record how far it was synced, so damage that zeroes a whole block, or that truncates the file,
 * passes as a torn end.
 */
final class TornEnd {
    /** The search for an intact frame checks all candidates up to this size, and larger ones until the budget is spent. */
    private static final int SMALL_FRAME_BYTES = 1 << 10;

    private static final long SEARCH_BUDGET_BYTES = 1L << 30;

    private final FrameFormat format;
    private final byte[] rest;
    private final ByteBuffer numbers;
    private final long offset;
    private final int blockBytes;

    /**
     * @param rest the file from the start of the frame to its end
     * @param offset where the frame starts in the file
     */
    TornEnd(FrameFormat format, byte[] rest, long offset, int blockBytes) {
        this.format = format;
        this.rest = rest;
        this.numbers = ByteBuffer.wrap(rest);
        this.offset = offset;
        this.blockBytes = blockBytes;
    }

    boolean isPossible() {
        if (rest.length < HEADER_BYTES) {
            return true;
        }
        long bodyBytes = format.bodyBytes(numbers.getInt(0));
        if (bodyBytes >= 0 && HEADER_BYTES + bodyBytes <= rest.length) {
            int end = HEADER_BYTES + (int) bodyBytes;
            // A length starts with zeros of its own. They are not a lost block if the length leads to the next frame.
            return hasBlankBlock(isIntact(end) ? Integer.BYTES : 0, end);
        }
        // Zeros can make a length too small, but never too large.
        return (bodyBytes < 0 && hasBlankBlock(0, Integer.BYTES)) || !(isOnlyLengthWrong() || hasLaterFrame());
    }

    /** Whether one of the blocks with bytes in this range has only zeros, as far as it belongs to {@link #rest}. */
    private boolean hasBlankBlock(int from, int to) {
        int start = 0;
        while (start < to) {
            int end = (int) Math.min(rest.length, start + blockBytes - (offset + start) % blockBytes);
            if (end > from && isBlank(start, end)) {
                return true;
            }
            start = end;
        }
        return false;
    }

    private boolean isBlank(int from, int to) {
        for (int i = from; i < to; i++) {
            if (rest[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether the frame is the last one, and all of its body is there. */
    private boolean isOnlyLengthWrong() {
        return rest.length > HEADER_BYTES && hasChecksum(0, rest.length - HEADER_BYTES);
    }

    private boolean hasLaterFrame() {
        long budgetBytes = SEARCH_BUDGET_BYTES;
        for (int start = HEADER_BYTES; start < rest.length; start++) {
            int bodyBytes = bodyBytesAt(start);
            if (bodyBytes >= 0 && bodyBytes <= Math.max(SMALL_FRAME_BYTES, budgetBytes)) {
                if (hasChecksum(start, bodyBytes)) {
                    return true;
                }
                budgetBytes -= bodyBytes;
            }
        }
        return false;
    }

    private boolean isIntact(int start) {
        int bodyBytes = bodyBytesAt(start);
        return bodyBytes >= 0 && hasChecksum(start, bodyBytes);
    }

    /** Negative unless a frame that starts here ends within the file. */
    private int bodyBytesAt(int start) {
        int available = rest.length - start - HEADER_BYTES;
        long bodyBytes = available < 0 ? -1 : format.bodyBytes(numbers.getInt(start));
        return bodyBytes <= available ? (int) bodyBytes : -1;
    }

    private boolean hasChecksum(int start, int bodyBytes) {
        return FrameFormat.checksum(rest, start + HEADER_BYTES, bodyBytes) == numbers.getInt(start + Integer.BYTES);
    }
}
