package io.millrace.connect.file;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.apache.commons.io.FilenameUtils;

/** The bytes of a file, decompressed as the ending of its name says. */
final class StoredFile {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final String ZIP = "zip";
    private static final Map<String, String> COMPRESSORS = Map.of(
            "gz", CompressorStreamFactory.GZIP,
            "gzip", CompressorStreamFactory.GZIP,
            "bz2", CompressorStreamFactory.BZIP2,
            "xz", CompressorStreamFactory.XZ,
            "zst", CompressorStreamFactory.ZSTANDARD,
            "zstd", CompressorStreamFactory.ZSTANDARD,
            "deflate", CompressorStreamFactory.DEFLATE);

    private StoredFile() {}

    /** The ending of what a file holds, in lower case: {@code csv} for {@code a.csv} and for {@code a.csv.gz}. */
    static String innerEnding(Path file) {
        String ending = ending(file);
        boolean isPacked = ending.equals(ZIP) || COMPRESSORS.containsKey(ending);
        return isPacked ? FilenameUtils.getExtension(FilenameUtils.removeExtension(name(file))) : ending;
    }

    private static String ending(Path file) {
        return FilenameUtils.getExtension(name(file));
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    }

    /** @param raw the file's own bytes, all of which are read before the result ends; closed if this fails */
    static InputStream open(Path file, InputStream raw) throws IOException {
        if (ending(file).equals(ZIP)) {
            try (raw) {
                raw.transferTo(OutputStream.nullOutputStream()); // an archive is read by its table, which is at its end
            }
            return onlyEntry(file);
        }
        String compressor = COMPRESSORS.get(ending(file));
        try {
            return compressor == null || Files.size(file) == 0
                    ? raw
                    : new CompressorStreamFactory(true)
                            .createCompressorInputStream(compressor, new BufferedInputStream(raw, CHUNK_BYTES));
        } catch (IOException e) {
            raw.close();
            throw e instanceof CompressorException ? new IOException("it is not compressed as its name says", e) : e;
        }
    }

    private static InputStream onlyEntry(Path file) throws IOException {
        if (!FileLocation.isHere(file)) {
            throw new IOException("a ZIP archive is read on this machine only");
        }
        ZipFile archive = new ZipFile(file.toFile());
        try {
            List<? extends ZipEntry> entries = archive.stream()
                    .filter(entry -> !entry.isDirectory() && !isHidden(entry.getName()))
                    .toList();
            if (entries.size() != 1) {
                throw new MillraceException(
                                ErrorCode.DATA,
                                "the ZIP archive has " + entries.size() + " files instead of one",
                                "Unpack it.",
                                null)
                        .with("path", file);
            }
            return new FilterInputStream(archive.getInputStream(entries.get(0))) {
                @Override
                public void close() throws IOException {
                    archive.close();
                }
            };
        } catch (IOException | RuntimeException e) {
            archive.close();
            throw e;
        }
    }

    /** What macOS adds to archives. */
    private static boolean isHidden(String name) {
        return name.startsWith("__MACOSX/") || FilenameUtils.getName(name).startsWith(".");
    }
}
