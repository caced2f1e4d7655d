package io.millrace.connect;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The libraries that an installation can have or not have, and where they belong. A checkout, and a program that has Millrace from
 * Maven, have no such list: what they have is on their class path.
 */
public final class OptionalLibraries {
    /** Below the installation. */
    public static final String LIST = "app/lib/optional-libraries.txt";

    /** Below the installation. A jar on the class path names all of {@link #LIST} in here, so that only those are loaded. */
    public static final String FOLDER = "app/lib/optional";

    private static final String HOME_PROPERTY = "millrace.home";
    private static final double MEGABYTE = 1e6;

    private final Path folder;
    private final List<OptionalLibrary> all;

    private OptionalLibraries(Path folder, List<OptionalLibrary> all) {
        this.folder = folder;
        this.all = all;
    }

    private static final class OfThisProcess {
        private static final @Nullable String HOME = System.getProperty(HOME_PROPERTY);
        private static final OptionalLibraries VALUE =
                HOME == null ? new OptionalLibraries(Path.of(FOLDER), List.of()) : of(Path.of(HOME));
    }

    /** Those of the installation that runs. */
    public static OptionalLibraries ofThisProcess() {
        return OfThisProcess.VALUE;
    }

    /** @param home where an installation is */
    public static OptionalLibraries of(Path home) {
        Path list = home.resolve(LIST);
        try {
            List<String> lines = Files.exists(list) ? Files.readAllLines(list) : List.of();
            return new OptionalLibraries(
                    home.resolve(FOLDER),
                    lines.stream().map(OptionalLibrary::parse).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path folder() {
        return folder;
    }

    /** The connectors that need some. */
    public Set<String> connectors() {
        return all.stream().map(OptionalLibrary::connector).collect(Collectors.toCollection(TreeSet::new));
    }

    /** What a connector needs; nothing for most. */
    public List<OptionalLibrary> of(String connector) {
        return all.stream()
                .filter(library -> library.connector().equals(connector))
                .toList();
    }

    public boolean isInstalled(OptionalLibrary library) {
        return Files.exists(folder.resolve(library.fileName()));
    }

    /** Such as {@code 39 MB}. */
    public static String size(List<OptionalLibrary> libraries) {
        long bytes = libraries.stream().mapToLong(OptionalLibrary::size).sum();
        return String.format(Locale.ROOT, "%,.0f MB", Math.max(1, bytes / MEGABYTE));
    }

    /** Fails where a table needs libraries that this process has not, before one of their classes is missing. */
    public void check(String connector, String table) {
        List<OptionalLibrary> needed = of(connector);
        if (needed.isEmpty()) {
            return;
        }
        List<OptionalLibrary> missing =
                needed.stream().filter(library -> !isInstalled(library)).toList();
        if (!missing.isEmpty()) {
            throw lacking(
                    "connector '" + connector + "' needs libraries that are not installed (" + size(missing) + ")",
                    "'millrace install " + connector + "' fetches them from Maven Central; or put these into " + folder
                            + ": "
                            + missing.stream().map(OptionalLibrary::fileName).collect(Collectors.joining(", ")),
                    table);
        }
        if (!isLoaded(needed.get(0))) {
            throw lacking(
                    "the libraries of connector '" + connector + "' were installed after this process had started",
                    "Start it again.",
                    table);
        }
    }

    private static MillraceException lacking(String what, String remedy, String table) {
        return new MillraceException(ErrorCode.OPTION, what, remedy, null).with("table", table);
    }

    /** Java looks once for the jars of its class path. */
    private static boolean isLoaded(OptionalLibrary library) {
        try {
            for (URL manifest :
                    Collections.list(OptionalLibraries.class.getClassLoader().getResources("META-INF/MANIFEST.MF"))) {
                if (manifest.getPath().contains("/" + library.fileName() + "!")) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
