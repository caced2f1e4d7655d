package io.millrace.bench.event;

/**
 * Texts by row: {@code bytes[starts[row]..ends[row])}.
 *
 * @param isPooled whether the bytes are those of a {@link TextPool}, not of the block
 */
record EventTexts(byte[] bytes, int[] starts, int[] ends, boolean isPooled) {}
