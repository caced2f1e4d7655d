package io.millrace.connect.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * What a file looked like, and how much of it has been read.
 *
 * @param size in bytes, when reading began
 * @param modifiedNanos when it had been changed by then
 * @param bytes that have been read, as they are stored: at least those of the records
 * @param sum of these bytes
 * @param records that have been read
 * @param textEnd where the last of them ended in the text
 * @param isWhole whether they are all
 */
record FileNote(long size, long modifiedNanos, long bytes, int sum, long records, long textEnd, boolean isWhole) {
    /** Of a file of which nothing has been read. */
    static FileNote of(Path file) throws IOException {
        return new FileNote(Files.size(file), modifiedNanos(file), 0, 0, 0, 0, false);
    }

    private static long modifiedNanos(Path file) throws IOException {
        return Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS);
    }

    /** Whether nobody has touched the file since. */
    boolean isUntouched(Path file) throws IOException {
        // A bucket's listing may have fractions of a second, which the header of an object lacks.
        long unitNanos = FileLocation.isHere(file) ? 1 : TimeUnit.SECONDS.toNanos(1);
        return Files.size(file) == size && modifiedNanos(file) / unitNanos == modifiedNanos / unitNanos;
    }

    FileNote read(long nowBytes, int nowSum, long nowRecords, long nowTextEnd, boolean isNowWhole) {
        return new FileNote(size, modifiedNanos, nowBytes, nowSum, nowRecords, nowTextEnd, isNowWhole);
    }

    @Override
    public String toString() {
        return size + " " + modifiedNanos + " " + bytes + " " + sum + " " + records + " " + textEnd + " "
                + (isWhole ? 1 : 0);
    }

    static FileNote parse(String text) {
        String[] fields = text.split(" ", -1);
        return new FileNote(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Integer.parseInt(fields[3]),
                Long.parseLong(fields[4]),
                Long.parseLong(fields[5]),
                fields[6].equals("1"));
    }
}
