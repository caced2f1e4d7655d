package io.millrace.connect.iceberg;

import io.millrace.base.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.jspecify.annotations.Nullable;

/**
 * A table whose state is the newest of the files {@code metadata/vN.metadata.json} in its folder. A commit makes the next one, which only
 * one process can.
 */
final class FolderTable implements TableOperations {
    private static final Pattern VERSION = Pattern.compile("v(\\d+)(\\.gz)?\\.metadata\\.json(\\.gz)?");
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
        Path newest = null;
        int highest = 0;
        if (Files.isDirectory(folder)) {
            try (Stream<Path> all = Files.list(folder)) {
                for (Path file : (Iterable<Path>) all::iterator) {
                    Matcher name = VERSION.matcher(String.valueOf(file.getFileName()));
                    if (name.matches() && Integer.parseInt(name.group(1)) > highest) {
                        highest = Integer.parseInt(name.group(1));
                        newest = file;
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (newest != null && highest != version) {
            current = TableMetadataParser.read(files, newest.toString());
            version = highest;
        }
        return current;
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
        try {
            publish(written, folder.resolve("v" + (version + 1) + ending));
        } catch (FileAlreadyExistsException e) {
            throw new CommitFailedException(e, "Another process has changed the table");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            files.deleteFile(written.toString());
        }
        current = null;
        version = 0;
        hint();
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
            AtomicFile.write(folder.resolve(HINT), String.valueOf(version));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
