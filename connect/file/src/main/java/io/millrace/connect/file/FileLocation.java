package io.millrace.connect.file;

import io.millrace.data.NotNativeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where files are: on this machine, or where Java has a file system for in one of the jars, such as {@code s3://bucket/name}. */
public final class FileLocation {
    private static final Pattern URI_OF_FILE =
            Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):(?=/)(?://([^/]*))?(/.*)?", Pattern.DOTALL);

    /** Settings of Flink for file systems. Java's are there for the whole process, and so are theirs. */
    private static final String SETTINGS = "s3.";

    private static final String S3 = "s3";
    private static final Pattern IN_BUCKET = Pattern.compile("s3[an]?:/");

    /** Those of a Flink job, which shares its process with other jobs, but not its classes. */
    private static final Map<String, String> JOB_SETTINGS = new ConcurrentHashMap<>();

    /** Java finds only the providers on the class path. A Flink job has this one in its jar. */
    private static final class Buckets {
        static final boolean IS_INSTALLED = isInstalled(S3);
        static final Optional<FileSystemProvider> PROVIDER = (IS_INSTALLED
                        ? FileSystemProvider.installedProviders().stream()
                        : ServiceLoader.load(FileSystemProvider.class, FileLocation.class.getClassLoader()).stream()
                                .map(ServiceLoader.Provider::get))
                .filter(provider -> provider.getScheme().equals(S3))
                .findFirst();

        private Buckets() {}
    }

    private FileLocation() {}

    /** Makes settings of a script known. */
    public static void configure(Map<String, String> configuration) {
        configuration.forEach((key, value) -> {
            if (key.startsWith(SETTINGS)) {
                if (Buckets.IS_INSTALLED) {
                    System.setProperty(key, value);
                } else {
                    JOB_SETTINGS.put(key, value);
                }
            }
        });
    }

    /** The path that a text means. */
    public static Path of(String text) {
        Matcher remote = URI_OF_FILE.matcher(text);
        if (!remote.matches()) {
            return Path.of(text);
        }
        String scheme = isInBucket(text) ? S3 : remote.group(1);
        boolean isInstalled = isInstalled(scheme);
        if (!isInstalled && !(scheme.equals(S3) && Buckets.PROVIDER.isPresent())) {
            throw new NotNativeException(
                    "file system '" + remote.group(1) + "'",
                    "Files must be on this machine or in S3: s3://bucket/name. Mount other stores as a folder, or use their S3 endpoint.");
        }
        try {
            String path = remote.group(3);
            URI uri = new URI(scheme, remote.group(2), path == null ? "/" : path, null, null);
            return isInstalled ? Path.of(uri) : bucket(uri, Map.of()).getPath(uri.getPath());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("'" + text + "' is not a valid file location: " + e.getMessage(), e);
        }
    }

    private static boolean isInstalled(String scheme) {
        return FileSystemProvider.installedProviders().stream()
                .anyMatch(provider -> provider.getScheme().equalsIgnoreCase(scheme));
    }

    /** Whether a text is a location in S3, or in a store that is compatible with it. */
    public static boolean isInBucket(String text) {
        return IN_BUCKET.matcher(text).lookingAt();
    }

    /** The provider for such locations; empty if its jar is missing. */
    public static Optional<FileSystemProvider> bucketProvider() {
        return Buckets.PROVIDER;
    }

    /** @param environment see {@code S3Provider.newFileSystem} */
    public static FileSystem bucket(URI uri, Map<String, ?> environment) {
        Map<String, Object> all = new HashMap<>(environment);
        all.put("defaults", Map.copyOf(JOB_SETTINGS));
        try {
            return Buckets.PROVIDER
                    .orElseThrow(() ->
                            new NotNativeException("file system 's3'", "Add millrace-connect-s3 to the class path."))
                    .newFileSystem(uri, all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a file is on this machine, where it can be renamed, locked and added to. */
    public static boolean isHere(Path path) {
        return path.getFileSystem().equals(FileSystems.getDefault());
    }
}
