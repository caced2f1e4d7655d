package io.millrace.app.foreign;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * The first line of an imported file, which is a stored format. It tells whether the database or the user has changed the definition since.
 *
 * @param kind {@link #VIEW} or {@link #FUNCTION}
 * @param definition the digest of the database's definition
 * @param procedures the digest of the functions in other languages that a view calls
 * @param text the digest of the rest of the file
 * @param rights null for a function, and for a view whose import has not recorded them
 */
record ImportStamp(
        String server,
        String kind,
        String name,
        String definition,
        String procedures,
        String text,
        @Nullable RightsStamp rights) {
    static final String VIEW = "view";
    static final String FUNCTION = "function";

    private static final int DIGEST_BYTES = 6;
    private static final Pattern LINE = Pattern.compile(
            "\\A\\uFEFF?-- Imported from (\\S+): (view|function) (\\S+) \\[(\\p{XDigit}+) (\\p{XDigit}+) (\\p{XDigit}+)]"
                    + "(?:, rights \\[([^]\\r\\n]+)])?.*\\R");

    static Optional<ImportStamp> of(String file) {
        Matcher line = LINE.matcher(file);
        try {
            return line.lookingAt()
                    ? Optional.of(new ImportStamp(
                            decoded(line.group(1)),
                            line.group(2),
                            decoded(line.group(3)),
                            line.group(4),
                            line.group(5),
                            line.group(6),
                            line.group(7) == null ? null : RightsStamp.parse(line.group(7))))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a damaged line is a comment like any other
        }
    }

    static String decoded(String name) {
        return URLDecoder.decode(name, StandardCharsets.UTF_8);
    }

    static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /** The file with a stamp. */
    static String add(
            String server,
            String kind,
            String name,
            String definition,
            String procedures,
            @Nullable RightsStamp rights,
            String file) {
        return "-- Imported from " + encoded(server) + ": " + kind + " " + encoded(name) + " [" + definition + " "
                + procedures + " " + digest(file) + (rights == null ? "" : "], rights [" + rights.text())
                + "]. Delete this line to stop following it.\n" + file;
    }

    /** The same file, which has this stamp, with another digest of its procedures. */
    String withProcedures(String file, String others) {
        return file.replaceFirst(Pattern.quote(" " + procedures + " " + text + "]"), " " + others + " " + text + "]");
    }

    /** @param file has this stamp */
    boolean isEdited(String file) {
        return !digest(LINE.matcher(file).replaceFirst("")).equals(text);
    }

    /** Git may have changed the line ends. */
    static String digest(String text) {
        return HexFormat.of()
                .formatHex(DigestUtils.sha256(text.replace("\r\n", "\n").strip()), 0, DIGEST_BYTES);
    }
}
