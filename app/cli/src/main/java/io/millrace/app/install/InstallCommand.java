package io.millrace.app.install;

import io.millrace.app.sql.Grid;
import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.OptionalLibrary;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace install}: the large libraries of some connectors. */
@Command(
        name = "install",
        description = {
            "Download large libraries that the packages do not include.",
            "Without a name, list them. If a download is interrupted, run the command again to resume it."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class InstallCommand implements Callable<Integer> {
    private static final List<String> HEAD = List.of("CONNECTOR", "SIZE", "INSTALLED");
    private static final boolean[] TO_THE_RIGHT = {false, true, false};

    private final OptionalLibraries libraries;

    @Parameters(
            paramLabel = "CONNECTOR",
            arity = "0..*",
            description = "The libraries to install, such as sql or pulsar.")
    private List<String> connectors = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "URL",
            defaultValue = "https://repo.maven.apache.org/maven2",
            description =
                    "A Maven repository, such as your company's mirror; https://USER:PASSWORD@HOST/… with a login,"
                            + " file:///… for a folder. Default: ${DEFAULT-VALUE}.")
    private String repository;

    public InstallCommand() {
        this(OptionalLibraries.ofThisProcess());
    }

    InstallCommand(OptionalLibraries libraries) {
        this.libraries = libraries;
    }

    @Override
    public Integer call() throws IOException {
        Set<String> known = libraries.connectors();
        if (known.isEmpty()) {
            System.out.println("All libraries are already present, because this is not an installed package.");
            return 0;
        }
        if (connectors.isEmpty()) {
            System.out.print(list());
            return 0;
        }
        for (String connector : connectors) {
            if (!known.contains(connector)) {
                throw new MillraceException(
                        ErrorCode.USAGE,
                        "There are no libraries to install for '" + connector + "'",
                        "Available: " + String.join(", ", known) + "." + NearestName.sentence(connector, known),
                        null);
            }
        }
        LibraryFetch fetch = new LibraryFetch(repository, libraries.folder());
        for (String connector : connectors) {
            install(connector, fetch);
        }
        return 0;
    }

    private String list() {
        List<List<String>> rows = new ArrayList<>();
        for (String connector : libraries.connectors()) {
            List<OptionalLibrary> all = libraries.of(connector);
            long installed = all.stream().filter(libraries::isInstalled).count();
            String state =
                    installed == 0 ? "no" : installed == all.size() ? "yes" : "incomplete: run the command again";
            rows.add(List.of(connector, OptionalLibraries.size(all), state));
        }
        return Grid.of(HEAD, rows, TO_THE_RIGHT);
    }

    private void install(String connector, LibraryFetch fetch) throws IOException {
        List<OptionalLibrary> all = libraries.of(connector);
        List<OptionalLibrary> fetched = new ArrayList<>();
        for (OptionalLibrary library : all) {
            if (fetch.fetch(library)) {
                fetched.add(library);
                System.err.printf("%3d of %d  %s%n", all.indexOf(library) + 1, all.size(), library.fileName());
            }
        }
        System.out.println(
                fetched.isEmpty()
                        ? connector + " is installed already."
                        : connector + " is installed: " + OptionalLibraries.size(fetched) + " fetched into "
                                + libraries.folder() + ". Restart a running millrace up to use it.");
    }
}
