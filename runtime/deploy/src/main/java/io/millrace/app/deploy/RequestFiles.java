package io.millrace.app.deploy;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a command and the leader exchange a {@link DeployRequest}. There is at most one, and only the holder of the {@link JobOperation} writes it.
 *
 * <pre>
 * .millrace/deploy-request.json  the request, until it has ended; its command touches it while it waits
 * .millrace/deploy-ID.log        the leader's replies, a line of JSON for each
 * </pre>
 */
final class RequestFiles {
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REPLY_RETENTION = Duration.ofHours(1);

    private final Path marks;
    private final Path file;

    /** @param harm the one that the user has not accepted, if that is the cause */
    record Failure(
            ErrorCode code,
            String message,
            @Nullable String hint,
            @Nullable String harm) {}

    /** A notice, or without one the outcome. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Reply(@Nullable String notice, @Nullable Failure failure) {}

    RequestFiles(Path project) {
        this.marks = FolderClaim.marks(project);
        this.file = marks.resolve("deploy-request.json");
    }

    boolean hasRequest() {
        return Files.exists(file);
    }

    void write(DeployRequest request) throws IOException {
        AtomicFile.write(file, Json.mapper().writeValueAsBytes(request));
    }

    @Nullable
    DeployRequest read() throws IOException {
        try {
            return Json.lenientReader().readValue(Files.readAllBytes(file), DeployRequest.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    void removeRequest() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    file + " cannot be removed: " + e,
                    "Run the command as a user who can write there.",
                    e);
        }
    }

    void touch() throws IOException {
        try {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
        } catch (NoSuchFileException e) {
            // It has just ended.
        }
    }

    /** Whether the command of the request still runs. */
    boolean isAwaited() {
        return isNewerThan(file, HEARTBEAT_TIMEOUT);
    }

    private static boolean isNewerThan(Path path, Duration age) {
        try {
            return Files.getLastModifiedTime(path)
                    .toInstant()
                    .isAfter(Instant.now().minus(age));
        } catch (IOException e) {
            return false;
        }
    }

    private Path log(DeployRequest request) {
        return marks.resolve("deploy-" + request.id() + ".log");
    }

    /** Whether a leader has begun to carry it out. */
    boolean hasBegun(DeployRequest request) {
        return Files.exists(log(request));
    }

    /** Drops the replies of an earlier leader, and old ones that no command has fetched. */
    void begin(DeployRequest request) throws IOException {
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(marks, "deploy-*.log")) {
            for (Path each : logs) {
                if (!isNewerThan(each, REPLY_RETENTION)) {
                    Files.deleteIfExists(each);
                }
            }
        }
        AtomicFile.write(log(request), "");
    }

    void reply(DeployRequest request, Reply reply) throws IOException {
        Files.writeString(
                log(request),
                Json.mapper().writeValueAsString(reply) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** The complete ones. */
    List<Reply> replies(DeployRequest request) throws IOException {
        String text = hasBegun(request) ? new String(Files.readAllBytes(log(request)), StandardCharsets.UTF_8) : "";
        List<Reply> replies = new ArrayList<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            replies.add(Json.lenientReader().readValue(line, Reply.class));
        }
        return replies;
    }

    void removeReplies(DeployRequest request) throws IOException {
        Files.deleteIfExists(log(request));
    }
}
