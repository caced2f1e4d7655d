package io.millrace.app.deploy;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.UserLibraries;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.File;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the last {@code millrace up} of a folder has left for {@code millrace deploy}, in {@code .millrace/states.json}.
 *
 * @param pid its process id
 * @param states the folder with the state of its pipelines; relative if it is within the project
 * @param settings see {@link #settings(Map, Addresses)}; null from a release that carries out no {@link DeployRequest}
 */
record LocalServer(
        int version, long pid, String states, @Nullable String settings) {
    private static final int VERSION = 1;

    private static Path file(Path project) {
        return FolderClaim.marks(project).resolve("states.json");
    }

    static void announce(Path project, Path states, String settings) {
        Path root = project.toAbsolutePath().normalize();
        Path absolute = states.toAbsolutePath().normalize();
        Path stored = absolute.startsWith(root) ? root.relativize(absolute) : absolute;
        LocalServer server = new LocalServer(VERSION, ProcessHandle.current().pid(), stored.toString(), settings);
        try {
            AtomicFile.write(file(project), Json.mapper().writeValueAsBytes(server));
        } catch (IOException e) {
            // Nothing can be deployed from a read-only folder either.
        }
    }

    private static Optional<LocalServer> read(Path project) {
        Path file = file(project);
        try {
            return Files.exists(file)
                    ? Optional.of(Json.lenientReader().readValue(file.toFile(), LocalServer.class))
                    : Optional.empty();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    file + " cannot be read: " + e.getMessage(),
                    "Restart 'millrace up', which writes it again.",
                    e);
        }
    }

    /** The folder with the state of a project's pipelines, which need not exist. */
    static Path states(Path project) {
        Path marks = FolderClaim.marks(project);
        Path besideBroker = marks.resolve("broker").resolve("pipelines");
        return read(project)
                .map(server -> project.resolve(server.states()))
                .orElse(Files.isDirectory(besideBroker) ? besideBroker : marks.resolve("pipelines"));
    }

    /** Whether a process runs the project, and acknowledges deployments. */
    static boolean acknowledges(Path project) {
        return running(project).isPresent();
    }

    static boolean takesRequests(Path project) {
        return running(project).map(LocalServer::settings).isPresent();
    }

    /** Whether it would also build the same job as a process with these settings and addresses. */
    static boolean takesRequests(Path project, String settings, Addresses addresses) {
        return running(project)
                        .filter(server -> settings.equals(server.settings()))
                        .isPresent()
                && addresses.equals(new Addresses(FolderClaim.broker(project), FolderClaim.registry(project)));
    }

    private static Optional<LocalServer> running(Path project) {
        return read(project)
                .filter(server -> FolderClaim.find(project)
                        .filter(place -> place.pid() == server.pid())
                        .isPresent());
    }

    /** A digest of all that a job of this process depends on, besides the project's files and the addresses, which a restart may change. */
    static String settings(Map<String, String> variables, Addresses addresses) {
        String all = List.of(
                        new TreeMap<>(variables),
                        new TreeMap<>(BrokerLogins.written(addresses.log())),
                        ZoneId.systemDefault(),
                        Stream.concat(
                                        ownJars(),
                                        UserLibraries.findJars().stream().map(Path::toFile))
                                .map(jar -> jar + " " + jar.length() + " " + jar.lastModified())
                                .toList())
                .toString();
        return UUID.nameUUIDFromBytes(addresses.meaning(all).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Those beside the one with this class, which an upgrade may have replaced since the server started. None if it is not in a plain jar. */
    private static Stream<File> ownJars() {
        return Stream.ofNullable(LocalServer.class.getProtectionDomain().getCodeSource())
                .map(CodeSource::getLocation)
                .filter(location -> location.getProtocol().equals("file")
                        && location.getPath().endsWith(".jar"))
                .map(location -> new File(
                                URLDecoder.decode(location.getPath().replace("+", "%2B"), StandardCharsets.UTF_8))
                        .getParentFile())
                .flatMap(folder -> Stream.ofNullable(folder.listFiles((any, name) -> name.endsWith(".jar"))))
                .flatMap(Stream::of)
                .sorted();
    }
}
