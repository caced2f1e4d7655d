package io.millrace.connect.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets Java open {@code s3://bucket/name} like any file. Objects are read in parts, and written as a whole. */
public final class S3Provider extends FileSystemProvider {
    static final String SCHEME = "s3";

    /** By bucket and settings: what was opened with others stays as it is. */
    private final Map<Object, S3FileSystem> buckets = new ConcurrentHashMap<>();

    /** Java makes one when a name that is no local one is first asked for. */
    public S3Provider() {}

    @Override
    public String getScheme() {
        return SCHEME;
    }

    /**
     * Without these two keys, the bucket that the process shares. Otherwise one with credentials of its own, which the caller closes:
     *
     * <ul>
     *   <li>{@code settings}: a {@code Supplier<Map<String, String>>} of settings {@code s3.…} that go before those of the process. It is
     *       asked for {@code s3.access-key}, {@code s3.secret-key} and {@code s3.session-token} before each request.
     *   <li>{@code refused}: a {@code Runnable} that may renew the credentials when S3 has refused them. The request is then repeated once.
     * </ul>
     *
     * In both cases, {@code defaults} may be a {@code Map<String, String>} of settings that count as those of the process.
     */
    @Override
    @SuppressWarnings("unchecked")
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        Map<String, String> given = S3Settings.given();
        if (environment.get("defaults") instanceof Map<?, ?> defaults) {
            given.putAll((Map<String, String>) defaults);
        }
        if (environment.get("settings") instanceof Supplier<?> settings
                && environment.get("refused") instanceof Runnable refused) {
            return new S3FileSystem(
                    this, bucket(uri), S3Settings.connect(given, (Supplier<Map<String, String>>) settings), refused);
        }
        return shared(uri, given);
    }

    @Override
    public S3FileSystem getFileSystem(URI uri) {
        return shared(uri, S3Settings.given());
    }

    private S3FileSystem shared(URI uri, Map<String, String> given) {
        String bucket = bucket(uri);
        return buckets.computeIfAbsent(
                List.of(bucket, given), key -> new S3FileSystem(this, bucket, S3Settings.connect(given), null));
    }

    private static String bucket(URI uri) {
        String bucket = uri.getAuthority();
        if (bucket == null || bucket.isEmpty()) {
            throw new IllegalArgumentException("'" + uri + "' names no bucket; write s3://bucket/name");
        }
        return bucket;
    }

    @Override
    public Path getPath(URI uri) {
        return getFileSystem(uri).getPath("/" + uri.getPath());
    }

    private static S3Path s3(Path path) {
        return (S3Path) path;
    }

    @Override
    public InputStream newInputStream(Path path, OpenOption... options) throws IOException {
        return Channels.newInputStream(open(path));
    }

    private static S3Input open(Path path) throws IOException {
        S3Attributes attributes = s3(path).getFileSystem().attributes(s3(path));
        if (attributes.isDirectory()) {
            throw new IOException("it is a folder");
        }
        return new S3Input(s3(path), attributes);
    }

    @Override
    public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
        if (Set.of(options).contains(StandardOpenOption.APPEND)) {
            throw new UnsupportedOperationException("objects are written as a whole");
        }
        return S3Output.open(s3(path), Set.of(options).contains(StandardOpenOption.CREATE_NEW));
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        if (options.contains(StandardOpenOption.WRITE) || options.contains(StandardOpenOption.APPEND)) {
            throw new UnsupportedOperationException("objects are written as a whole");
        }
        return open(path);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path folder, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        if (!s3(folder).getFileSystem().attributes(s3(folder)).isDirectory()) {
            throw new NotDirectoryException(folder.toString());
        }
        List<Path> found = new ArrayList<>();
        for (Path path : s3(folder).getFileSystem().list(s3(folder))) {
            if (filter.accept(path)) {
                found.add(path);
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return found.iterator();
            }

            @Override
            public void close() {}
        };
    }

    /** Makes a bucket. Within one there is nothing to do: a folder is there when something is in it. */
    @Override
    public void createDirectory(Path folder, FileAttribute<?>... attributes) throws IOException {
        if (folder.getNameCount() == 0) {
            s3(folder).getFileSystem().create(folder);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        s3(path).getFileSystem().delete(s3(path));
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        Path local = Files.createTempFile("millrace-s3", "");
        try (InputStream in = newInputStream(source)) {
            Files.copy(in, local, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
            s3(target).getFileSystem().put(s3(target), local, false);
        } finally {
            Files.delete(local);
        }
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) {
        throw new UnsupportedOperationException("objects keep their names");
    }

    @Override
    public boolean isSameFile(Path one, Path other) {
        return one.toAbsolutePath().equals(other.toAbsolutePath());
    }

    @Override
    public boolean isHidden(Path path) {
        return false;
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw new UnsupportedOperationException("buckets are never full");
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        var unused = s3(path).getFileSystem().attributes(s3(path));
    }

    @Override
    @SuppressWarnings("NullAway") // null is for a view that there is not
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return type.cast(s3(path).getFileSystem().attributes(s3(path)));
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        if (attributes.equals("s3:archived")) {
            return Map.of(
                    "archived", s3(path).getFileSystem().attributes(s3(path)).isArchived());
        }
        throw new UnsupportedOperationException("the basic attributes are read all at once");
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException("objects are written as a whole");
    }
}
