package io.millrace.connect.s3;

import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What S3 says of an object; of a folder there is nothing to say.
 *
 * @param version tells it from others of that name; null of a folder
 * @param isArchived whether it has to be restored before it can be read
 */
record S3Attributes(long size, Instant modified, @Nullable String version, boolean isArchived)
        implements BasicFileAttributes {
    static final S3Attributes FOLDER = new S3Attributes(0, Instant.EPOCH, null, false);

    /** @param storageClass null for the standard one */
    static S3Attributes of(long size, Instant modified, String version, @Nullable String storageClass) {
        return new S3Attributes(
                size, modified, version, "GLACIER".equals(storageClass) || "DEEP_ARCHIVE".equals(storageClass));
    }

    @Override
    public FileTime lastModifiedTime() {
        return FileTime.from(modified);
    }

    @Override
    public FileTime lastAccessTime() {
        return lastModifiedTime();
    }

    @Override
    public FileTime creationTime() {
        return lastModifiedTime();
    }

    @Override
    public boolean isRegularFile() {
        return version != null;
    }

    @Override
    public boolean isDirectory() {
        return version == null;
    }

    @Override
    public boolean isSymbolicLink() {
        return false;
    }

    @Override
    public boolean isOther() {
        return false;
    }

    @Override
    public @Nullable Object fileKey() {
        return null;
    }
}
