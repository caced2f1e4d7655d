package io.millrace.serve.table;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A primary key as the table's hash map holds it: the texts of the key columns in the order of the primary key, each behind
 * its length and a colon, in UTF-8. White space and field order of the record's JSON key do not matter.
 */
final class RowKey {

    private final byte[] bytes;
    private final int hash;

    private RowKey(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    static RowKey ofTexts(List<String> parts) {
        StringBuilder joined = new StringBuilder();
        parts.forEach(part -> add(joined, part));
        return new RowKey(joined.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void add(StringBuilder joined, @Nullable String part) {
        if (part == null) {
            joined.append('-');
        } else {
            joined.append(part.length()).append(':').append(part);
        }
    }

    /** Reads the JSON key of a record. */
    static RowKey ofRecord(RowFields keyFields, List<String> names, byte @Nullable [] recordKey) throws IOException {
        if (recordKey == null) {
            throw new IOException("the record has no key");
        }
        @Nullable String[] texts = keyFields.texts(recordKey);
        StringBuilder joined = new StringBuilder();
        for (int i = 0; i < texts.length; i++) {
            String text = texts[i];
            if (text == null && keyFields.slices(recordKey)[i] == null) {
                throw new IOException("the record's key has no value for key column " + names.get(i));
            }
            add(joined, text);
        }
        return new RowKey(joined.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Identifies the row without showing its key. */
    String opaque() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
