package io.millrace.server.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A file that DDL has changed, and that version control may therefore lack.
 *
 * @param text null if it was deleted
 * @param earlier digests of its original text, and of its last versions since
 * @param isAdopted whether a user has edited or supplied the file since the last DDL, and so has that DDL
 * @param revision of its last change
 */
public record DefinedFile(@Nullable String text, List<String> earlier, boolean isAdopted, long revision) {
    private static final int MAX_EARLIER_VERSIONS = 64;

    static DefinedFile original(@Nullable String text) {
        return new DefinedFile(text, List.of(digest(text)), true, 0);
    }

    DefinedFile changedTo(@Nullable String newText, boolean isByUser, long newRevision) {
        List<String> digests = new ArrayList<>(earlier);
        if (!hasHad(text)) {
            digests.add(digest(text));
        }
        if (digests.size() > MAX_EARLIER_VERSIONS) {
            digests.remove(1);
        }
        boolean isOriginal = digests.get(0).equals(digest(newText));
        return new DefinedFile(newText, List.copyOf(digests), isByUser || isOriginal, newRevision);
    }

    boolean hasHad(@Nullable String other) {
        return earlier.contains(digest(other));
    }

    private static String digest(@Nullable String text) {
        return text == null ? "" : UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }
}
