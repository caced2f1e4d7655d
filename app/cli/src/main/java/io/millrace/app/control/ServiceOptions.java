package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which running {@code millrace up} a command talks to. */
public final class ServiceOptions {
    @Mixin
    private FolderOption folder = new FolderOption();

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The server's address, instead of its folder, such as http://localhost:8080.")
    private @Nullable String url;

    /** For a command without other arguments. */
    public static ServiceOptions withArgument() {
        ServiceOptions options = new ServiceOptions();
        options.folder = new FolderOption.OrArgument();
        return options;
    }

    /** Where the pipelines of the folder run; empty if they do not. */
    Optional<FolderClaim.Place> place() {
        return FolderClaim.find(folder.path());
    }

    /**
     * The running {@code millrace up}; without one, what the folder has on clusters.
     *
     * @throws MillraceException if there is neither
     */
    PipelineAccess access() {
        if (url == null && place().isEmpty() && DeployedPipelines.areIn(folder.path())) {
            return new DeployedAccess(folder.path());
        }
        return server();
    }

    /** Whether there is a server to ask. */
    public boolean isServed() {
        return url != null || place().isPresent();
    }

    /** The project's own folder, also if the command is run in one of its subfolders. */
    public Path project() {
        Path given = folder.path().toAbsolutePath().normalize();
        for (Path at = given; at != null; at = at.getParent()) {
            if (at.equals(given) ? Files.isDirectory(FolderClaim.marks(at)) : FolderClaim.hasRun(at)) {
                return at;
            }
        }
        return given;
    }

    /**
     * Has the server take a backup, and waits for it.
     *
     * @param request the name of the file with its location; null for the configured one
     */
    public JsonNode backUp(@Nullable String request) throws InterruptedException {
        return server().backUp(request);
    }

    private static URI address(String url) {
        try {
            URI address = URI.create(url.contains("://") ? url : "http://" + url);
            if (address.getHost() != null && address.getScheme().matches("(?i)https?")) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Told below.
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "--url " + url + " is not a valid URL",
                "Give one such as http://localhost:8080.",
                null);
    }

    private MillraceException nothingRuns() {
        List<Path> below = FolderOption.runningIn(folder.path());
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "No server is running for " + folder.path().toAbsolutePath().normalize(),
                below.isEmpty()
                        ? "Start it with 'millrace up', or name a running one with --folder or --url."
                        : "Choose one with --folder: "
                                + below.stream()
                                        .map(path -> path.normalize().toString())
                                        .collect(Collectors.joining(", "))
                                + ".",
                null);
    }

    /** See {@code POST /api/plan}. */
    public JsonNode plan(@Nullable String draft, boolean comparesRows) throws InterruptedException {
        return server().plan(draft, comparesRows);
    }

    /** @throws MillraceException if no {@code millrace up} runs */
    ServiceClient server() {
        if (url != null) {
            return new ServiceClient(address(url), null);
        }
        return client(folder.path(), place().orElseThrow(this::nothingRuns));
    }

    /** See {@code POST /api/check}. */
    public static JsonNode check(Path project, FolderClaim.Place place, String request) {
        return client(project, place).check(request);
    }

    private static ServiceClient client(Path project, FolderClaim.Place place) {
        return new ServiceClient(
                address(place.url()), FolderClaim.token(project).orElse(null));
    }
}
