package io.millrace.connect.s3;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** A bucket. */
final class S3FileSystem extends FileSystem {
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(2);
    private static final long SLOWEST_UPLOAD_BYTES_PER_SECOND = 100_000;

    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int FORBIDDEN = 403;
    private static final int PRECONDITION_FAILED = 412;
    private static final int NOT_IMPLEMENTED = 501;

    /** Error codes of S3, and one of MinIO, that waiting does not mend.  */
    private static final Set<String> REFUSALS = Set.of(
            "PermanentRedirect",
            "AuthorizationHeaderMalformed",
            "InvalidBucketName",
            "InvalidArgument",
            "InvalidRequest",
            "KeyTooLongError",
            "EntityTooLarge",
            "MethodNotAllowed",
            "NotImplemented",
            "KMS.DisabledException",
            "KMS.NotFoundException",
            "XMinioInvalidObjectName");

    private final S3Provider provider;
    private final String name;
    private final S3Client client;

    /** Renews the credentials of a bucket that has its own; null for one that the process shares. */
    private final @Nullable Runnable onRefusal;

    private volatile boolean isClosed;

    S3FileSystem(S3Provider provider, String name, S3Client client, @Nullable Runnable onRefusal) {
        this.onRefusal = onRefusal;
        this.provider = provider;
        this.name = name;
        this.client = client;
    }

    String name() {
        return name;
    }

    S3Client client() {
        return client;
    }

    /** A request, with what goes wrong in the words of files. */
    static <T> T ask(Path path, Supplier<T> request) throws IOException {
        try {
            return ((S3FileSystem) path.getFileSystem()).send(request);
        } catch (AwsServiceException e) {
            if (e.statusCode() == NOT_FOUND) {
                throw new NoSuchFileException(path.toString());
            } else if (e.awsErrorDetails() != null
                    && "InvalidObjectState".equals(e.awsErrorDetails().errorCode())) {
                throw new FileSystemException(
                        path.toString(),
                        null,
                        "the object is archived; restore it first, as with 'aws s3api restore-object'");
            } else if (e.statusCode() == FORBIDDEN) {
                throw new AccessDeniedException(path.toString());
            }
            String reason =
                    e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorMessage();
            if (e.awsErrorDetails() != null
                    && REFUSALS.contains(String.valueOf(e.awsErrorDetails().errorCode()))) {
                throw new FileSystemException(
                        path.toString(), null, Objects.requireNonNullElse(reason, e.getMessage()));
            }
            throw new IOException(reason == null || reason.isEmpty() ? e.getMessage() : reason, e);
        } catch (SdkClientException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** S3 answers an expired token with 400, and a revoked one with 403. */
    private <T> T send(Supplier<T> request) {
        try {
            return request.get();
        } catch (AwsServiceException e) {
            if (onRefusal == null || (e.statusCode() != FORBIDDEN && e.statusCode() != BAD_REQUEST)) {
                throw e;
            }
            onRefusal.run();
            return request.get();
        }
    }

    /** Of an object, or of a folder if there are objects in it. */
    S3Attributes attributes(S3Path path) throws IOException {
        if (path.listed() != null) {
            return path.listed();
        }
        AccessDeniedException denied = null;
        if (path.getNameCount() > 0) {
            try {
                HeadObjectResponse head = ask(
                        path,
                        () -> client.headObject(request -> request.bucket(name).key(path.key())));
                return S3Attributes.of(
                        head.contentLength(), head.lastModified(), head.eTag(), head.storageClassAsString());
            } catch (NoSuchFileException e) {
                // Then it may be a folder.
            } catch (AccessDeniedException e) {
                denied = e; // also the answer for a missing object, to who may not list the whole bucket
            }
        }
        if (firstKey(path, prefix(path)).isPresent() || path.getNameCount() == 0) {
            return S3Attributes.FOLDER;
        } else if (denied != null && isListed(path)) {
            throw denied;
        }
        throw new NoSuchFileException(path.toString());
    }

    /** Called if the folder of that name may be listed. If only its own name may not, it is the top of what the user can see. */
    private boolean isListed(S3Path path) throws IOException {
        try {
            return firstKey(path, path.key()).equals(Optional.of(path.key()));
        } catch (AccessDeniedException e) {
            return false;
        }
    }

    /** A page may be empty although more follow. */
    private Optional<String> firstKey(S3Path path, String prefix) throws IOException {
        return ask(path, () -> {
            for (ListObjectsV2Response page : client.listObjectsV2Paginator(
                    request -> request.bucket(name).prefix(prefix).maxKeys(1))) {
                if (!page.contents().isEmpty()) {
                    return Optional.of(page.contents().get(0).key());
                }
            }
            return Optional.empty();
        });
    }

    private static String prefix(S3Path folder) {
        return folder.getNameCount() == 0 ? "" : folder.key() + "/";
    }

    /** What is in a folder. */
    List<Path> list(S3Path folder) throws IOException {
        return ask(folder, () -> {
            List<Path> found = new ArrayList<>();
            int begin = prefix(folder).length();
            client.listObjectsV2Paginator(request ->
                            request.bucket(name).prefix(prefix(folder)).delimiter("/"))
                    .forEach(page -> {
                        page.commonPrefixes().forEach(each -> {
                            String inner =
                                    each.prefix().substring(begin, each.prefix().length() - 1);
                            if (!inner.isEmpty()) {
                                found.add(folder.found(inner, S3Attributes.FOLDER));
                            }
                        });
                        page.contents().stream()
                                .filter(each -> each.key().length() > begin) // a folder may be an object of no bytes
                                .forEach(each -> found.add(folder.found(
                                        each.key().substring(begin),
                                        S3Attributes.of(
                                                each.size(),
                                                each.lastModified(),
                                                each.eTag(),
                                                each.storageClassAsString()))));
                    });
            return found;
        });
    }

    /** Makes an object of a file on this machine, in one step. A server without conditional writes ignores {@code mustBeNew}. */
    void put(S3Path path, Path from, boolean mustBeNew) throws IOException {
        // The socket's timeout covers only reads, so an upload that stalls needs a deadline.
        Duration deadline = UPLOAD_TIMEOUT.plusSeconds(Files.size(from) / SLOWEST_UPLOAD_BYTES_PER_SECOND);
        PutObjectRequest request = PutObjectRequest.builder()
                .bucket(name)
                .key(path.key())
                .overrideConfiguration(settings -> settings.apiCallAttemptTimeout(deadline))
                .build();
        if (!mustBeNew) {
            var unused = ask(path, () -> client.putObject(request, RequestBody.fromFile(from)));
        } else if (!ask(path, () -> putIfAbsent(request, from))) {
            throw new FileAlreadyExistsException(path.toString());
        }
    }

    private boolean putIfAbsent(PutObjectRequest request, Path from) {
        try {
            client.putObject(request.toBuilder().ifNoneMatch("*").build(), RequestBody.fromFile(from));
        } catch (AwsServiceException e) {
            if (e.statusCode() == PRECONDITION_FAILED) {
                return false;
            } else if (e.statusCode() != NOT_IMPLEMENTED) {
                throw e;
            }
            client.putObject(request, RequestBody.fromFile(from));
        }
        return true;
    }

    void create(Path path) throws IOException {
        var unused = ask(path, () -> client.createBucket(request -> request.bucket(name)));
    }

    void delete(S3Path path) throws IOException {
        var unused = ask(
                path, () -> client.deleteObject(request -> request.bucket(name).key(path.key())));
    }

    @Override
    public S3Provider provider() {
        return provider;
    }

    @Override
    public void close() {
        if (onRefusal == null) {
            throw new UnsupportedOperationException("a bucket that the process shares stays open");
        }
        isClosed = true;
        client.close();
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic");
    }

    @Override
    public Path getPath(String first, String... more) {
        return S3Path.of(this, more.length == 0 ? first : first + "/" + String.join("/", more));
    }

    /** Looks at the text of a path alone. */
    @Override
    public PathMatcher getPathMatcher(String pattern) {
        return FileSystems.getDefault().getPathMatcher(pattern);
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException("buckets know no users");
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException("buckets are not watched");
    }
}
