package io.millrace.connect.file;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;
import org.apache.commons.compress.compressors.zstandard.ZstdCompressorInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a file as they were before somebody compressed it. What it is, its first bytes tell; a name tells it only
 * where they do not. Files that are no text at all (workbooks, columnar files) are refused by what they are.
 */
final class StoredFile {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int HEAD_BYTES = 512;
    private static final int TAR_MARK = 257;
    private static final Pattern COMPRESSED = Pattern.compile(".*\\.(gz|gzip|bz2|xz|zst)");

    private StoredFile() {}

    /** Kinds of files, by the bytes that they begin with, in ISO 8859-1. */
    private enum Kind {
        GZIP("\u001F\u008B", null),
        ZSTD("(\u00B5/\u00FD", null),
        XZ("\u00FD7zXZ\0", null),
        BZIP2("BZh", null),
        ZIP("PK\u0003\u0004", null),
        OLD_OFFICE("\u00D0\u00CF\u0011\u00E0", "an Excel workbook or another Office document"),
        PARQUET("PAR1", "a Parquet file"),
        ORC("ORC", "an ORC file"),
        AVRO("Obj\u0001", "an Avro file"),
        PDF("%PDF-", "a PDF document"),
        SQLITE("SQLite format 3\0", "an SQLite database"),
        SEVEN_ZIP("7z\u00BC\u00AF'\u001C", "a 7z archive"),
        RAR("Rar!\u001A\u0007", "a RAR archive"),
        LZ4("\u0004\"M\u0018", "compressed with LZ4"),
        SNAPPY("\u00FF\u0006\0\0sNaPpY", "compressed with Snappy");

        private final String mark;
        private final @Nullable String refusal;

        Kind(String mark, @Nullable String refusal) {
            this.mark = mark;
            this.refusal = refusal;
        }

        static @Nullable Kind of(String head) {
            for (Kind kind : values()) {
                if (head.startsWith(kind.mark) && kind.fits(head)) {
                    return kind;
                }
            }
            return null;
        }

        /** Marks of plain letters may also be how a text begins. */
        private boolean fits(String head) {
            return switch (this) {
                case BZIP2 -> head.startsWith("1AY&SY", 4);
                case PARQUET, ORC -> head.indexOf('\0') >= 0;
                default -> true;
            };
        }
    }

    /** @param raw the file's own bytes, all of which are read before the text ends */
    static InputStream open(Path file, InputStream raw) throws IOException {
        // Nothing but the name tells a deflated file.
        boolean deflated = name(file).endsWith(".deflate");
        return plain(file, deflated ? new InflaterInputStream(raw) : raw, !deflated);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    }

    /**
     * The text of what is stored, which is closed if it has none.
     *
     * @param outermost whether the name of the file is about these bytes, and not about what they hold
     */
    private static InputStream plain(Path file, InputStream stored, boolean outermost) throws IOException {
        try {
            return unpacked(file, stored, outermost);
        } catch (IOException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    private static InputStream unpacked(Path file, InputStream stored, boolean outermost) throws IOException {
        BufferedInputStream all = new BufferedInputStream(stored, CHUNK_BYTES);
        all.mark(HEAD_BYTES);
        String head = new String(all.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
        all.reset();
        Kind kind = Kind.of(head);
        if (kind == null) {
            if (head.startsWith("ustar", TAR_MARK)) {
                throw refused(file, "a tar archive");
            } else if (outermost
                    && !head.isEmpty()
                    && COMPRESSED.matcher(name(file)).matches()) {
                throw new IOException("it is not compressed as its name says");
            }
            return all;
        } else if (kind.refusal != null) {
            throw refused(file, kind.refusal);
        }
        return switch (kind) {
            case GZIP -> plain(file, new GZIPInputStream(all, CHUNK_BYTES), false);
            case BZIP2 -> plain(file, new BZip2CompressorInputStream(all, true), false);
            case XZ -> plain(file, new XZCompressorInputStream(all, true), false);
            case ZSTD -> plain(file, new ZstdCompressorInputStream(all), false);
            default -> {
                all.transferTo(OutputStream.nullOutputStream()); // an archive is read by its table, which is at its end
                stored.close();
                yield plain(file, onlyEntry(file), false);
            }
        };
    }

    /** The one file that a ZIP archive holds. */
    private static InputStream onlyEntry(Path file) throws IOException {
        if (!FileLocation.isHere(file)) {
            throw new IOException("a ZIP archive is read on this machine only");
        }
        ZipFile archive = new ZipFile(file.toFile());
        try {
            List<? extends ZipEntry> entries = archive.stream()
                    .filter(entry -> !entry.isDirectory() && !isHidden(entry.getName()))
                    .toList();
            if (archive.getEntry("[Content_Types].xml") != null || archive.getEntry("mimetype") != null) {
                throw refused(file, "an Excel workbook or another office document");
            } else if (entries.size() != 1) {
                throw refused(file, "a ZIP archive of " + entries.size() + " files");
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
        return name.startsWith("__MACOSX/")
                || name.substring(name.lastIndexOf('/') + 1).startsWith(".");
    }

    private static MillraceException refused(Path file, String what) {
        boolean document = what.contains("document");
        return new MillraceException(
                        ErrorCode.DATA,
                        "file is not text: it is " + what,
                        document
                                ? "Save it as CSV."
                                : "Unpack or convert it to CSV or JSON; gz, zip (of one file), zst, xz and bz2 are read as they are.",
                        null)
                .with("path", file);
    }
}
