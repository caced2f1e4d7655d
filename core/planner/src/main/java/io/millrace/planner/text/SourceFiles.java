package io.millrace.planner.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * The files of the folder {@code functions} that one function uses.
 *
 * @param project its folder, as messages name it
 * @param files by their paths within {@code functions}
 * @param problem why they are incomplete; null if they are not
 */
public record SourceFiles(
        Path project,
        Map<String, byte[]> files,
        String digest,
        @Nullable String problem) {
    public static final String FOLDER = "functions";

    public static SourceFiles of(Path project, Map<String, byte[]> files, @Nullable String problem) {
        MessageDigest digest = DigestUtils.getSha256Digest();
        new TreeMap<>(files).forEach((name, content) -> {
            digest.update((name + '\0' + content.length + '\0').getBytes(UTF_8));
            digest.update(content);
        });
        return new SourceFiles(project, Map.copyOf(files), HexFormat.of().formatHex(digest.digest(), 0, 16), problem);
    }

    /** One of the files as text, under the name that messages show. */
    public SqlFile text(String path) {
        String text = new String(files.getOrDefault(path, new byte[0]), UTF_8);
        return new SqlFile(
                project.resolve(FOLDER).resolve(path).normalize().toString(), text.replaceFirst("^\uFEFF", ""));
    }

    /** The same for equal files of the same project. */
    @Override
    public String toString() {
        return project.toAbsolutePath() + " " + digest + (problem == null ? "" : " " + problem);
    }
}
