package io.millrace.server.project;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.backbone.BrokerOptions;
import io.millrace.base.AtomicFile;
import io.millrace.base.FolderLock;
import io.millrace.base.Json;
import io.millrace.base.PrivateFolder;
import io.millrace.data.BrokerLogins;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder's mark that a process runs its pipelines, so that a second one does not run them twice, and other commands find
 * the first.
 *
 * <pre>
 * .millrace/up.lock   locked while the process lives, however it ends
 * .millrace/up.json   where it is, see {@link Place}
 * .millrace/up.token  the secret for its commands, if it does not trust their address; only the owner can read it
 * .millrace/up.log    what it has said, see {@link Journal}
 * </pre>
 */
public final class FolderClaim implements AutoCloseable {
    private static final String FOLDER = ".millrace";
    private static final String LOCK_FILE = "up.lock";
    private static final String PLACE_FILE = "up.json";
    private static final String TOKEN_FILE = "up.token";
    private static final String JOURNAL_FILE = "up.log";
    private static final int LOCK_ATTEMPTS = 5;
    private static final long LOCK_PAUSE_NANOS = 50_000_000;
    private final Path marks;
    private final FolderLock lock;

    /**
     * Where a running process is.
     *
     * @param pid its process id
     * @param url its page and API
     * @param broker its Kafka log
     * @param registry its schema registry
     * @param brokerConfig the file with its login at the broker; null if it needs none
     * @param sql its port for clients of PostgreSQL, as a URL
     * @param publicRegistry the registry's address for clients with a login, if it is another one; else null
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Place(
            long pid,
            String url,
            String broker,
            String registry,
            @Nullable String brokerConfig,
            String sql,
            @Nullable String publicRegistry) {

        public Place(long pid, String url, String broker, String registry, @Nullable String brokerConfig, String sql) {
            this(pid, url, broker, registry, brokerConfig, sql, null);
        }
    }

    private FolderClaim(Path marks, FolderLock lock) {
        this.marks = marks;
        this.lock = lock;
    }

    /**
     * Marks a folder as run by this process.
     *
     * @return empty if nothing can be written there
     * @throws MillraceException if another process runs it, or there is no such folder
     */
    public static Optional<FolderClaim> take(Path folder) {
        SqlFolder.require(folder);
        Path marks = marks(folder);
        try {
            PrivateFolder.create(marks);
            // A command that checks for a server holds the lock for a moment.
            for (int i = 0; i < LOCK_ATTEMPTS; i++) {
                FolderLock lock = FolderLock.tryAcquire(marks.resolve(LOCK_FILE));
                if (lock != null) {
                    return Optional.of(with(marks, lock));
                }
                LockSupport.parkNanos(LOCK_PAUSE_NANOS);
            }
        } catch (IOException e) {
            return Optional.empty();
        }
        throw taken(folder);
    }

    /**
     * Waits until no process runs the folder's pipelines, then marks it as run by this one.
     *
     * @throws MillraceException if nothing can be written there
     */
    public static FolderClaim await(Path folder) {
        SqlFolder.require(folder);
        Path marks = marks(folder);
        try {
            return with(marks, FolderLock.acquire(PrivateFolder.create(marks).resolve(LOCK_FILE)));
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "Cannot determine which process runs the pipelines of " + marks.getParent() + ": " + e,
                    "A standby must be able to write to " + marks + ".",
                    e);
        }
    }

    private static FolderClaim with(Path marks, FolderLock lock) throws IOException {
        try {
            Files.deleteIfExists(marks.resolve(PLACE_FILE));
        } catch (IOException e) {
            closeQuietly(lock);
            throw e;
        }
        return new FolderClaim(marks, lock);
    }

    private static void closeQuietly(FolderLock lock) {
        try {
            lock.close();
        } catch (IOException e) {
            // The lock ends with the process.
        }
    }

    private static MillraceException taken(Path folder) {
        String who = place(folder)
                .map(place -> "process " + place.pid() + ", " + place.url())
                .orElse("it is just starting");
        return new MillraceException(
                ErrorCode.IN_USE,
                "The pipelines of " + marks(folder).getParent() + " are already running (" + who + ")",
                "See them with 'millrace status'; changed files take effect there automatically.",
                null);
    }

    /** Where what concerns a folder's pipelines is kept. */
    public static Path marks(Path folder) {
        return folder.toAbsolutePath().normalize().resolve(FOLDER);
    }

    /** Whether a process runs this very folder, or did. */
    public static boolean hasRun(Path folder) {
        return Files.exists(marks(folder).resolve(LOCK_FILE));
    }

    /** Tells others where this process is. */
    public void announce(Place place) throws IOException {
        AtomicFile.write(marks.resolve(PLACE_FILE), Json.mapper().writeValueAsBytes(place));
    }

    /** Lets the owner's commands log in; call it before {@link #announce}. Null if they need not. */
    public void shareToken(@Nullable String token) throws IOException {
        if (token == null) {
            Files.deleteIfExists(marks.resolve(TOKEN_FILE));
        } else {
            AtomicFile.writeOwnerOnly(marks.resolve(TOKEN_FILE), token);
        }
    }

    /** The token of the process that {@link #find} finds; empty if it needs none, or this user may not read it. */
    public static Optional<String> token(Path folder) {
        return nearest(folder, PLACE_FILE).map(found -> {
            try {
                return Files.readString(marks(found).resolve(TOKEN_FILE));
            } catch (IOException e) {
                return null;
            }
        });
    }

    /** Where to write down what is said. */
    public Path journal() {
        return marks.resolve(JOURNAL_FILE);
    }

    /** Where to write down what is said by a command that is no {@code millrace up}; makes the folder. */
    public static Path journalToWrite(Path folder) throws IOException {
        return PrivateFolder.create(marks(folder)).resolve(JOURNAL_FILE);
    }

    /** Where what was said about the pipelines of a folder, or of the nearest folder above it, is written down. */
    public static Optional<Path> findJournal(Path folder) {
        return nearest(folder, JOURNAL_FILE).map(found -> marks(found).resolve(JOURNAL_FILE));
    }

    /** The process that runs the pipelines of a folder, or of the nearest folder above it; empty if none does. */
    public static Optional<Place> find(Path folder) {
        return nearest(folder, PLACE_FILE).filter(FolderClaim::isRunning).flatMap(FolderClaim::place);
    }

    /** The broker of that process; if there is none, where a broker is looked for first. */
    public static String broker(Path folder) {
        Optional<Place> running = find(folder);
        running.filter(place -> place.brokerConfig() != null)
                .ifPresent(place -> BrokerLogins.add(Path.of(place.brokerConfig()), place.broker()));
        return running.map(Place::broker).orElse("localhost:" + BrokerOptions.KAFKA_PORT);
    }

    /** The schema registry of that process; if there is none, where one is looked for first. */
    public static String registry(Path folder) {
        return find(folder).map(Place::registry).orElse(SchemaRegistry.STANDARD_URL);
    }

    private static Optional<Path> nearest(Path folder, String mark) {
        for (Path at = folder.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
            if (Files.exists(marks(at).resolve(mark))) {
                return Optional.of(at);
            }
        }
        return Optional.empty();
    }

    /** The process that runs this very folder, when it has said where it is; empty if none runs it. */
    public static Optional<Place> awaitPlace(Path folder) {
        Path lock = marks(folder).resolve(LOCK_FILE);
        while (Files.isWritable(lock) && isRunning(folder)) {
            Optional<Place> place = place(folder);
            if (place.isPresent()) {
                return place;
            }
            LockSupport.parkNanos(LOCK_PAUSE_NANOS);
        }
        return Optional.empty();
    }

    /** Whether somebody holds the lock: what a killed process has written says nothing. */
    private static boolean isRunning(Path folder) {
        try {
            return FolderLock.isHeld(marks(folder).resolve(LOCK_FILE));
        } catch (IOException e) {
            return true; // not ours to lock: take the word of the file
        }
    }

    private static Optional<Place> place(Path folder) {
        try {
            // Without data binding: every command that talks to the server reads this first.
            JsonNode place = Json.parse(Files.readAllBytes(marks(folder).resolve(PLACE_FILE)));
            if (!Stream.of("url", "broker", "registry", "sql").allMatch(place::hasNonNull)) {
                return Optional.empty();
            }
            return Optional.of(new Place(
                    place.path("pid").asLong(),
                    place.path("url").asText(),
                    place.path("broker").asText(),
                    place.path("registry").asText(),
                    place.path("brokerConfig").textValue(),
                    place.path("sql").asText(),
                    place.path("publicRegistry").textValue()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        try {
            Files.deleteIfExists(marks.resolve(PLACE_FILE));
            Files.deleteIfExists(marks.resolve(TOKEN_FILE));
        } catch (IOException e) {
            // What is left behind says nothing without the lock.
        }
        closeQuietly(lock);
    }
}
