package io.millrace.connect.file;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.data.ErrorCode;
import java.io.IOException;
import java.nio.file.FileSystemException;

/**
 * The errors of disks and object stores. None of them is about a row: {@link PartitionedWriter} refuses such rows before anything is
 * written. An object store's file system throws a {@link FileSystemException} for refusals, and other exceptions for what may pass.
 */
final class FileErrors {
    private static final String NO_SPACE = "No space left";
    private static final String OF_DISK = "any other error of a local disk";

    private static final ErrorTable TABLE = ErrorTable.builder()
            .retry(IOException.class)
            .user(FileSystemException.class)
            .hint("Check the option 'path', the address of the server and the permissions.")
            .user(NO_SPACE)
            .code(ErrorCode.EXHAUSTED)
            .hint("Free disk space, then restart the pipeline; it resumes where it stopped.")
            .user(OF_DISK)
            .hint("Check the option 'path', the permissions and the disk.")
            .otherwise(Fault.USER);

    private FileErrors() {}

    static ErrorTable.Entry ofDisk(IOException failure) {
        return TABLE.find(String.valueOf(failure.getMessage()).contains(NO_SPACE) ? NO_SPACE : OF_DISK);
    }

    static ErrorTable.Entry ofObjectStore(IOException failure) {
        return TABLE.find(failure);
    }
}
