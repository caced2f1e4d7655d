package io.millrace.access;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a user is for. {@link Rights} says what each role may do. */
public enum Role {
    READ,
    WRITE,
    OPERATE,
    /** It knows of every table and pipeline, and reads no rows. */
    MONITOR,
    /** A reader that gets the topics of all served tables from the broker, whatever their privileges and policies. */
    REPLICA;

    /** Whether somebody with this role may do what takes another one. */
    public boolean includes(Role needed) {
        return this == needed || this == OPERATE || needed == READ;
    }

    /** As people write it: {@code read}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws MillraceException if there is no such role */
    public static Role of(String word) {
        List<String> words = Stream.of(values()).map(Role::word).toList();
        int place = words.indexOf(word.toLowerCase(Locale.ROOT));
        if (place < 0) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "There is no role " + word + "." + NearestName.sentence(word, words),
                    "The roles are " + String.join(", ", words) + ".",
                    null);
        }
        return values()[place];
    }
}
