package io.millrace.connect.file;

import io.millrace.data.NotNativeException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where files are: on this machine, or where Java has a file system for in one of the jars, such as {@code s3://bucket/name}. */
public final class FileLocation {
    private static final Pattern URI_OF_FILE =
            Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):(?=/)(?://([^/]*))?(/.*)?", Pattern.DOTALL);

    /** Settings of Flink for file systems. Java's are there for the whole process, and so are theirs. */
    private static final String SETTINGS = "s3.";

    private FileLocation() {}

    /** Makes settings of a script known. */
    public static void configure(Map<String, String> configuration) {
        configuration.forEach((key, value) -> {
            if (key.startsWith(SETTINGS)) {
                System.setProperty(key, value);
            }
        });
    }

    /** The path that a text means. */
    public static Path of(String text) {
        Matcher remote = URI_OF_FILE.matcher(text);
        if (!remote.matches()) {
            return Path.of(text);
        }
        String scheme = remote.group(1).replaceFirst("^s3[an]$", "s3");
        if (FileSystemProvider.installedProviders().stream()
                .noneMatch(provider -> provider.getScheme().equalsIgnoreCase(scheme))) {
            throw new NotNativeException("file system '" + remote.group(1) + "'");
        }
        try {
            String path = remote.group(3);
            return Path.of(new URI(scheme, remote.group(2), path == null ? "/" : path, null, null));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("'" + text + "' is not a valid file location: " + e.getMessage(), e);
        }
    }

    /** Whether a file is on this machine, where it can be renamed, locked and added to. */
    public static boolean isHere(Path path) {
        return path.getFileSystem().equals(FileSystems.getDefault());
    }
}
