package io.millrace.connect;

import java.util.List;

/**
 * A library that packages have not, since it is large and one connector alone needs it. Its text is a line of
 * {@link OptionalLibraries#LIST}: connector, Maven's coordinates, bytes and SHA-256, with spaces between them.
 *
 * @param coordinates {@code group:artifact:version}, with {@code :classifier} behind it if there is one
 * @param sha256 in lower-case hexadecimal
 */
public record OptionalLibrary(String connector, String coordinates, long size, String sha256) {
    private static final int COLUMNS = 4;

    static OptionalLibrary parse(String line) {
        List<String> words = List.of(line.split(" ", -1));
        if (words.size() != COLUMNS) {
            throw new IllegalArgumentException("not a library: " + line);
        }
        return new OptionalLibrary(words.get(0), words.get(1), Long.parseLong(words.get(2)), words.get(3));
    }

    @Override
    public String toString() {
        return String.join(" ", connector, coordinates, Long.toString(size), sha256);
    }

    public String fileName() {
        String[] parts = coordinates.split(":", -1);
        return parts[1] + "-" + parts[2] + (parts.length > 3 ? "-" + parts[3] : "") + ".jar";
    }

    /** Where it is in a Maven repository. */
    public String path() {
        String[] parts = coordinates.split(":", -1);
        return parts[0].replace('.', '/') + "/" + parts[1] + "/" + parts[2] + "/" + fileName();
    }
}
