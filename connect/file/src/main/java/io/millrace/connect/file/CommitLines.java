package io.millrace.connect.file;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Lines of the {@link CommitRecords}: a word, what it is about, and a checksum, so that a line which a crash has cut off is
 * known. What may hold spaces comes last.
 */
final class CommitLines {
    private final StringBuilder text = new StringBuilder();

    CommitLines add(Object... words) {
        int start = text.length();
        for (Object word : words) {
            text.append(word).append(' ');
        }
        String line = text.substring(start, text.length() - 1);
        text.append(sum(line)).append('\n');
        return this;
    }

    boolean isEmpty() {
        return text.isEmpty();
    }

    byte[] toBytes() {
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static String sum(String line) {
        CRC32C sum = new CRC32C();
        sum.update(line.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(sum.getValue());
    }

    /** The lines up to the first that is not whole, without their checksums. */
    static List<String> read(byte[] bytes) {
        List<String> lines = new ArrayList<>();
        String text = new String(bytes, StandardCharsets.UTF_8);
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            int last = text.lastIndexOf(' ', end);
            if (last <= start || !text.substring(last + 1, end).equals(sum(text.substring(start, last)))) {
                break;
            }
            lines.add(text.substring(start, last));
            start = end + 1;
        }
        return lines;
    }
}
