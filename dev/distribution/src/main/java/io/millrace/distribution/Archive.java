package io.millrace.distribution;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;

/** A {@code tar.gz}, written by Commons Compress. */
final class Archive {
    private Archive() {}

    static void write(Path archive, List<PackedFile> files) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(archive));
                TarArchiveOutputStream tar = new TarArchiveOutputStream(new GzipCompressorOutputStream(out), "UTF-8")) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            Set<String> folders = new HashSet<>();
            for (PackedFile file : files) {
                String name = file.name();
                for (int slash = name.indexOf('/'); slash > 0; slash = name.indexOf('/', slash + 1)) {
                    String folder = name.substring(0, slash + 1);
                    if (folders.add(folder)) {
                        tar.putArchiveEntry(entry(folder, TarArchiveEntry.DEFAULT_DIR_MODE, 0));
                        tar.closeArchiveEntry();
                    }
                }
                tar.putArchiveEntry(entry(name, file.mode(), Files.size(file.source())));
                Files.copy(file.source(), tar);
                tar.closeArchiveEntry();
            }
        }
    }

    private static TarArchiveEntry entry(String name, int mode, long size) {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setMode(mode);
        entry.setSize(size);
        entry.setModTime(PackedFile.TIME.toEpochMilli());
        return entry;
    }
}
