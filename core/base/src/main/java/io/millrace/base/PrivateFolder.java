package io.millrace.base;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/** A folder of data that other Unix users cannot enter, whatever the permissions of the files in it. */
public final class PrivateFolder {
    private static final String MODE = "unix:mode";
    private static final int OWNER = 0700;
    private static final int GROUP_AND_OTHERS = 0077;
    private static final int STICKY = 01000;

    private PrivateFolder() {}

    /**
     * Creates the folder, or closes one that exists. A shared one such as {@code /tmp} stays as it is, and so does one of another owner, such as the
     * root of a volume. So call this for the folders within one that a user has named, too.
     */
    public static Path create(Path folder) throws IOException {
        AtomicFile.createDirectories(folder);
        if (folder.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            int mode = (Integer) Files.getAttribute(folder, MODE);
            if ((mode & GROUP_AND_OTHERS) != 0 && (mode & STICKY) == 0) {
                try {
                    Files.setAttribute(folder, MODE, mode & OWNER);
                } catch (FileSystemException e) {
                    LoggerFactory.getLogger(PrivateFolder.class)
                            .info("{} keeps its permissions: {}", folder, e.toString());
                }
            }
        }
        return folder;
    }
}
