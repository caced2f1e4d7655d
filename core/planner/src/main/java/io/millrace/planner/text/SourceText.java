package io.millrace.planner.text;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The text of a SQL file after its variables were substituted, or that of a statement after it was edited, with the way back from every
 * place in it to the place in the file.
 *
 * @param replacements where {@code text} differs from its origin, in order
 * @param origin the text that it was made from; null if that is the file's
 */
public record SourceText(
        SqlFile file,
        String text,
        List<Replacement> replacements,
        @Nullable SourceText origin) {

    /** The stretch from {@code start} to before {@code end} stands for that from {@code oldStart} to before {@code oldEnd} in the origin. */
    public record Replacement(int oldStart, int oldEnd, int start, int end) {}

    /** The place in the file of a stretch of the new text; a stretch inside a value is the whole variable. */
    public SqlPosition position(int start, int end) {
        int fileStart = fileOffset(start, false);
        int fileEnd = Math.max(fileStart + 1, fileOffset(Math.max(start + 1, end), true));
        return positionInFile(file, fileStart, fileEnd);
    }

    public static SqlPosition positionInFile(SqlFile file, int start, int end) {
        String original = file.text();
        int bounded = Math.min(start, original.length());
        int lineStart = original.lastIndexOf('\n', bounded - 1) + 1;
        int line = 1;
        for (int at = 0; at < lineStart; at = original.indexOf('\n', at) + 1) {
            line++;
        }
        int lineEnd = original.indexOf('\n', bounded);
        int lastEnd = Math.min(end, lineEnd < 0 ? original.length() : lineEnd);
        return new SqlPosition(file.name(), bounded, line, bounded - lineStart + 1, Math.max(1, lastEnd - bounded));
    }

    /** The line of the file that a position is in, without its line break. */
    static String line(SqlFile file, SqlPosition position) {
        String original = file.text();
        int lineStart = position.offset() - position.column() + 1;
        int lineEnd = original.indexOf('\n', lineStart);
        return original.substring(lineStart, lineEnd < 0 ? original.length() : lineEnd)
                .stripTrailing();
    }

    int fileOffset(int offset, boolean isEnd) {
        return origin == null ? originOffset(offset, isEnd) : origin.fileOffset(originOffset(offset, isEnd), isEnd);
    }

    int originOffset(int offset, boolean isEnd) {
        int shift = 0;
        for (Replacement replacement : replacements) {
            if (offset < replacement.start() || (isEnd && offset == replacement.start())) {
                break;
            }
            if (offset < replacement.end() || (isEnd && offset == replacement.end())) {
                return isEnd ? replacement.oldEnd() : replacement.oldStart();
            }
            shift = replacement.oldEnd() - replacement.end();
        }
        return offset + shift;
    }
}
