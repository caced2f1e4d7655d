package io.millrace.testkit;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Assumptions;

/** A program beside Java that a test cannot do without, such as a database server. */
public final class RequiredProgram {

    /** The JUnit tag of every test that asks for a program. CI also runs these tests with all programs hidden. */
    public static final String TAG = "programs";

    /** Programs to treat as missing, even with {@code CI=true}: their names, separated by commas, or {@code all}. */
    private static final String HIDDEN = "MILLRACE_TEST_HIDE";

    /** Folders to look into first, such as {@code /opt/postgresql-17:/opt/redis}; their {@code bin} will do as well. */
    private static final String FOLDER = "MILLRACE_TEST_PROGRAMS";

    private RequiredProgram() {}

    /**
     * Where the program is, under any of its names. Where it is missing, the test that asks is skipped with a line that says
     * what to install; with {@code CI=true} it fails.
     *
     * @param debianPackage what brings the program, for {@code apt-get install}
     */
    public static Path find(String debianPackage, String... names) {
        return find(names, "apt-get install " + debianPackage);
    }

    /** The same for a program that Debian does not have, or only in a version that is too old. */
    public static Path findFromCondaForge(String condaPackage, String... names) {
        return find(names, "micromamba create -p FOLDER -c conda-forge " + condaPackage);
    }

    /** The same for a program whose makers publish an archive of it on Maven Central. */
    public static Path findFromMaven(String artifact, String... names) {
        return find(names, "./mvnw dependency:unpack -DoutputDirectory=FOLDER -Dartifact=" + artifact);
    }

    /** The launcher of an earlier release of Millrace. */
    public static Path findRelease(String commit) {
        return find(new String[] {"millrace-" + commit}, ".ci/install-programs full");
    }

    /** A Python that has a module, which Debian has as {@code python3-MODULE}. */
    public static Path findPython(String module) {
        return find(
                new String[] {"python3"},
                "apt-get install python3-" + module,
                python -> succeeds(python.toString(), "-c", "import " + module));
    }

    /** The server of one major version of PostgreSQL. */
    static Path findPostgres(String major) {
        return find(
                new String[] {"postgres"},
                "apt-get install postgresql-" + major,
                server ->
                        succeeds("sh", "-c", "\"$1\" --version | grep -qF \") $2.\"", "sh", server.toString(), major));
    }

    /** Skips the test that asks if {@code MILLRACE_TEST_HIDE} names the program; for a server that a test downloads itself. */
    public static void skipIfHidden(String name) {
        List<String> hidden = List.of(System.getenv().getOrDefault(HIDDEN, "").split(","));
        if (hidden.contains("all") || hidden.contains(name)) {
            skip(name + " is hidden by " + HIDDEN);
        }
    }

    private static Path skip(String reason) {
        System.err.println("SKIPPED: " + reason);
        return Assumptions.abort(reason);
    }

    private static boolean succeeds(String... command) {
        try {
            return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static Path find(String[] names, String install) {
        return find(names, install, program -> true);
    }

    private static Path find(String[] names, String install, Predicate<Path> fits) {
        skipIfHidden(names[0]);
        Optional<Path> program = folders().stream()
                .flatMap(folder -> List.of(names).stream().map(folder::resolve))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file) && fits.test(file))
                .findFirst();
        if (program.isPresent()) {
            return program.get();
        }
        String missing = "%s is not here: %s, and name its folder in %s if that is not on the path"
                .formatted(names[0], install, FOLDER);
        if (Boolean.parseBoolean(System.getenv("CI"))) {
            throw new AssertionError(missing);
        }
        return skip(missing);
    }

    /** Those of the user come first, then where Debian puts servers, which need not be on the path. */
    private static List<Path> folders() {
        List<Path> folders = new ArrayList<>();
        String named = System.getenv(FOLDER);
        if (named != null) {
            for (String folder : named.split(":")) {
                folders.addAll(List.of(Path.of(folder), Path.of(folder, "bin"), Path.of(folder, "sbin")));
            }
        }
        for (String folder : System.getenv().getOrDefault("PATH", "/usr/bin").split(":")) {
            folders.add(Path.of(folder));
        }
        folders.addAll(List.of(Path.of("/usr/sbin"), Path.of("/usr/local/sbin")));
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(Path.of("/usr/lib/postgresql"))) {
            versions.forEach(version -> folders.add(version.resolve("bin")));
        } catch (IOException e) {
            // Debian's PostgreSQL is not installed.
        }
        return folders;
    }
}
