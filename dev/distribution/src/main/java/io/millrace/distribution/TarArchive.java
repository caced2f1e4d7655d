package io.millrace.distribution;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;

/** A {@code tar.gz} of files that belong to root. The same files give the same bytes. */
final class TarArchive {
    private static final int EXECUTABLE = 0755;
    private static final int LINK = 0777;
    private static final int READABLE = 0644;
    /** Two blocks of zeros. */
    private static final byte[] END = new byte[1024];

    static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

    private final CompressedFiles contents;
    private final OutputStream out;
    private final @Nullable MessageDigest plain;
    private final Set<String> folders = new LinkedHashSet<>();

    /** @param out is not closed */
    TarArchive(CompressedFiles contents, OutputStream out) {
        this(contents, out, null);
    }

    /** @param plain is given all that is in the tar before it is compressed */
    TarArchive(CompressedFiles contents, OutputStream out, @Nullable MessageDigest plain) {
        this.contents = contents;
        this.out = out;
        this.plain = plain;
    }

    void add(List<PackedFile> files) throws IOException {
        for (PackedFile file : files) {
            addFolderOf(file.name());
            TarArchiveEntry entry = new TarArchiveEntry(file.name(), TarConstants.LF_NORMAL, true);
            entry.setSize(Files.size(file.source()));
            entry.setMode(file.isExecutable() ? EXECUTABLE : READABLE);
            write(entry);
            out.write(contents.of(file.source()));
            if (plain != null) {
                update(plain, file.source());
            }
        }
    }

    private static void update(MessageDigest digest, Path file) throws IOException {
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        digest.update(CompressedFiles.padding(Files.size(file)));
    }

    void addLink(String name, String target) throws IOException {
        addFolderOf(name);
        TarArchiveEntry entry = new TarArchiveEntry(name, TarConstants.LF_SYMLINK, true);
        entry.setLinkName(target);
        entry.setMode(LINK);
        write(entry);
    }

    private void addFolderOf(String name) throws IOException {
        int slash = name.lastIndexOf('/');
        if (slash > 0) {
            addFolder(name.substring(0, slash), EXECUTABLE, 0);
        }
    }

    /** @param owner the number of a user, and of a group of his own */
    void addFolder(String name, int mode, int owner) throws IOException {
        if (!folders.contains(name)) {
            addFolderOf(name);
            folders.add(name);
            TarArchiveEntry entry = new TarArchiveEntry(name + "/", TarConstants.LF_DIR, true);
            entry.setMode(mode);
            entry.setIds(owner, owner);
            write(entry);
        }
    }

    private void write(TarArchiveEntry entry) throws IOException {
        entry.setModTime(TIME.toEpochMilli());
        entry.setNames("", "");
        ByteArrayOutputStream header = new ByteArrayOutputStream();
        TarArchiveOutputStream tar =
                new TarArchiveOutputStream(header, "UTF-8"); // not closed: only the header is wanted
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU); // dpkg refuses the way of POSIX
        tar.putArchiveEntry(entry);
        tar.flush();
        compress(header.toByteArray());
    }

    private void compress(byte[] bytes) throws IOException {
        if (plain != null) {
            plain.update(bytes);
        }
        GZIPOutputStream part = new GZIPOutputStream(out);
        part.write(bytes);
        part.finish();
    }

    void finish() throws IOException {
        compress(END);
    }
}
