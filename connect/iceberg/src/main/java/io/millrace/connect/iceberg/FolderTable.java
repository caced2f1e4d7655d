package io.millrace.connect.iceberg;

import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A table whose state is the newest of the files {@code metadata/vN.metadata.json} in its folder. A commit makes the next one, which only
 * one process can.
 */
final class FolderTable implements TableOperations {
    private static final Logger LOG = LoggerFactory.getLogger(FolderTable.class);
    private static final Pattern VERSION = Pattern.compile("v(\\d+)(\\.gz)?\\.metadata\\.json(\\.gz)?");
    private static final List<String> ENDINGS = List.of(".metadata.json", ".gz.metadata.json", ".metadata.json.gz");
    private static final String HINT = "version-hint.text";

    private final String location;
    private final Path folder;
    private final FileIO files = new TableFiles();
    private int version;
    private @Nullable TableMetadata current;

    FolderTable(String location) {
        this.location = location;
        this.folder = TableFiles.path(location).resolve("metadata");
    }

    /** Null until the table is there, which Iceberg's interface does not say. */
    @Override
    @SuppressWarnings("NullAway")
    public synchronized @Nullable TableMetadata current() {
        return current == null ? refresh() : current;
    }

    @Override
    @SuppressWarnings("NullAway")
    public synchronized @Nullable TableMetadata refresh() {
        // In this order: the next version is deleted only after this one.
        while (current == null || file(version + 1) != null || file(version) == null) {
            int newest = current != null && file(version + 1) != null ? version + 1 : newestVersion();
            if (newest == 0) {
                if (current != null) {
                    throw new NoSuchTableException("There is no table in %s any more", location);
                }
                break;
            }
            while (file(newest + 1) != null) {
                newest++;
            }
            Path file = file(newest);
            try {
                if (file != null) {
                    current = TableMetadataParser.read(files, file.toString());
                    version = newest;
                }
            } catch (NotFoundException e) {
                if (Files.exists(file)) { // otherwise later commits have just deleted it
                    throw e;
                }
            }
        }
        return current;
    }

    private @Nullable Path file(int number) {
        return ENDINGS.stream()
                .map(ending -> folder.resolve("v" + number + ending))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /** 0 if there is none. Slow, since the folder also has all manifests. */
    private int newestVersion() {
        try {
            return FileTrees.list(folder).stream()
                    .map(file -> VERSION.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .mapToInt(name -> Integer.parseInt(name.group(1)))
                    .filter(number -> file(number) != null)
                    .max()
                    .orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void commit(@Nullable TableMetadata base, TableMetadata next) {
        if (base != current) {
            throw new CommitFailedException("The table has changed since it was looked at");
        } else if (base == next) {
            return;
        }
        TableMetadataParser.Codec codec = TableMetadataParser.Codec.fromName(
                next.property(TableProperties.METADATA_COMPRESSION, TableProperties.METADATA_COMPRESSION_DEFAULT));
        String ending = TableMetadataParser.getFileExtension(codec.name());
        Path written = folder.resolve(UUID.randomUUID() + ending);
        TableMetadataParser.write(next, files.newOutputFile(written.toString()));
        Path published = folder.resolve("v" + (version + 1) + ending);
        try {
            if (isSuperseded() || file(version + 1) != null) {
                throw new CommitFailedException("Another process has changed the table");
            }
            publish(written, published);
        } catch (FileAlreadyExistsException e) {
            throw new CommitFailedException(e, "Another process has changed the table");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            files.deleteFile(written.toString());
        }
        if (isSuperseded()) {
            files.deleteFile(published.toString());
            throw new CommitStateUnknownException(new IOException("Other processes have changed the table meanwhile"));
        }
        int committed = version + 1;
        hint();
        deleteOldVersions(next, committed);
    }

    /** Whether the version that a commit builds on is deleted. The name of the next one may then be free again, although it was used. */
    private boolean isSuperseded() {
        return version > 0 && file(version) == null;
    }

    /** The oldest first, so that the versions that remain have no gap. */
    private void deleteOldVersions(TableMetadata metadata, int committed) {
        if (!metadata.propertyAsBoolean(
                TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED,
                TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED_DEFAULT)) {
            return;
        }
        int kept = metadata.propertyAsInt(
                TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, TableProperties.METADATA_PREVIOUS_VERSIONS_MAX_DEFAULT);
        Deque<Path> old = new ArrayDeque<>();
        int number = committed - Math.max(1, kept) - 1;
        for (Path file = file(number); file != null; file = file(--number)) {
            old.push(file);
        }
        try {
            for (Path file : old) {
                Files.deleteIfExists(file);
                deleteChecksum(file);
            }
        } catch (IOException e) {
            LOG.warn("Old metadata files of the Iceberg table in {} cannot be deleted: {}", location, e.toString());
        }
    }

    /** The new name takes the place of no file, as a link does not. */
    private static void publish(Path written, Path as) throws IOException {
        try {
            Files.createLink(as, written);
        } catch (UnsupportedOperationException e) {
            Files.move(written, as);
        }
    }

    /** For readers that do not look for themselves. */
    private void hint() {
        refresh();
        try {
            deleteChecksum(folder.resolve(HINT));
            AtomicFile.write(folder.resolve(HINT), String.valueOf(version));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Hadoop keeps one beside each file that it writes, and refuses a file that does not match it. */
    private static void deleteChecksum(Path file) throws IOException {
        Files.deleteIfExists(file.resolveSibling("." + file.getFileName() + ".crc"));
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        return location + "/metadata/" + name;
    }

    @Override
    public LocationProvider locationProvider() {
        TableMetadata metadata = current();
        if (metadata == null) {
            throw new IllegalStateException("the table is not there");
        }
        return LocationProviders.locationsFor(metadata.location(), metadata.properties());
    }

    /** For a table that is being made: where its files will be. */
    @Override
    public TableOperations temp(TableMetadata uncommitted) {
        FolderTable table = new FolderTable(location);
        table.current = uncommitted;
        return table;
    }
}
