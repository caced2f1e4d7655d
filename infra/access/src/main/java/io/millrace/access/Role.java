package io.millrace.access;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a user is for. Each role may do all that those before it may; {@link Rights} says what that is. */
public enum Role {
    READ,
    WRITE,
    OPERATE;

    /** Whether somebody with this role may do what takes another one. */
    public boolean includes(Role needed) {
        return compareTo(needed) >= 0;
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
