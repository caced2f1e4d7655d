package io.millrace.app.control;

import io.millrace.app.deploy.DeployedPipelines;
import io.millrace.app.service.FolderClaim;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which running {@code millrace up} a command talks to. */
final class ServiceOptions {
    @Mixin
    private FolderOption folder = new FolderOption();

    @Option(
            names = "--url",
            paramLabel = "URL",
            description = "The address of its page instead, such as http://localhost:8080.")
    private @Nullable String url;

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
        if (url != null) {
            return new ServiceClient(address(url));
        }
        if (place().isEmpty() && DeployedPipelines.areIn(folder.path())) {
            return new DeployedAccess(folder.path());
        }
        return new ServiceClient(
                URI.create(place().orElseThrow(this::nothingRuns).url()));
    }

    private static URI address(String url) {
        try {
            URI address = URI.create(url.contains("://") ? url : "http://" + url);
            if (address.getHost() != null) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Told below.
        }
        throw new MillraceException(
                ErrorCode.USAGE, "--url " + url + " is no address", "Give one such as http://localhost:8080.", null);
    }

    private MillraceException nothingRuns() {
        List<Path> below = FolderOption.runningIn(folder.path());
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                "No millrace up runs for " + folder.path().toAbsolutePath().normalize(),
                below.isEmpty()
                        ? "Start it with 'millrace up', or say where it runs with --folder or --url."
                        : "Say which one with --folder: "
                                + below.stream()
                                        .map(path -> path.normalize().toString())
                                        .collect(Collectors.joining(", "))
                                + ".",
                null);
    }
}
