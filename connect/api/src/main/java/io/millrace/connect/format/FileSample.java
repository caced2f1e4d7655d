package io.millrace.connect.format;

import java.nio.file.Path;

/**
 * The beginning of a file, for finding out what it holds.
 *
 * @param text its first bytes in UTF-8, without a byte order mark and uncompressed; none if the format is no text
 * @param isWhole whether that is all of it
 */
public record FileSample(Path file, byte[] text, boolean isWhole) {}
