package io.millrace.distribution;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A {@code .deb}: an archive of {@code ar} with a version, what the package manager is to know and do, and the files. Each of the three has
 * a line of 60 characters before it.
 */
final class DebianPackage {
    private static final String HOME = "./usr/share/millrace";
    private static final int KILO = 1024;

    private final CompressedFiles contents;
    /** What {@code src/main/files/debian} has. */
    private final Path own;

    private final Path target;

    DebianPackage(CompressedFiles contents, Path own, Path target) {
        this.contents = contents;
        this.own = own;
        this.target = target;
    }

    static String fileName(String version) {
        return "millrace_" + debianVersion(version) + "_all.deb";
    }

    /** Debian marks a pre-release with {@code ~}. */
    private static String debianVersion(String version) {
        return version.replace("-", "~");
    }

    /** @param version Maven's */
    Path make(List<PackedFile> program, String version) throws IOException {
        String debianVersion = debianVersion(version);
        Path file = target.resolve(fileName(version));
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            OutputStream out = Channels.newOutputStream(channel);
            out.write("!<arch>\n".getBytes(StandardCharsets.US_ASCII));
            member(channel, "debian-binary", () -> out.write("2.0\n".getBytes(StandardCharsets.US_ASCII)));
            member(channel, "control.tar.gz", () -> writeControl(out, program, debianVersion));
            member(channel, "data.tar.gz", () -> writeFiles(out, program));
        }
        return file;
    }

    private interface Writing {
        void write() throws IOException;
    }

    /** The size is written when it is known. */
    private static void member(FileChannel channel, String name, Writing content) throws IOException {
        long start = channel.position();
        channel.write(StandardCharsets.US_ASCII.encode(head(name, 0)));
        long begin = channel.position();
        content.write();
        long size = channel.position() - begin;
        if (size % 2 == 1) {
            channel.write(StandardCharsets.US_ASCII.encode("\n"));
        }
        channel.write(StandardCharsets.US_ASCII.encode(head(name, size)), start);
    }

    private static String head(String name, long size) {
        return String.format(Locale.ROOT, "%-16s%-12d%-6d%-6d%-8s%-10d`\n", name, 0, 0, 0, "100644", size);
    }

    private void writeControl(OutputStream out, List<PackedFile> program, String version) throws IOException {
        long bytes = 0;
        for (PackedFile file : program) {
            bytes += Files.size(file.source());
        }
        Path control = Files.writeString(
                target.resolve("control"),
                Files.readString(own.resolve("control"))
                        .replace("${version}", version)
                        .replace("${kilobytes}", String.valueOf(bytes / KILO)));
        TarArchive tar = new TarArchive(contents, out);
        tar.add(List.of(
                new PackedFile("./control", control, false),
                new PackedFile("./conffiles", own.resolve("conffiles"), false),
                new PackedFile("./postinst", own.resolve("postinst"), true),
                new PackedFile("./prerm", own.resolve("prerm"), true),
                new PackedFile("./postrm", own.resolve("postrm"), true)));
        tar.finish();
    }

    private void writeFiles(OutputStream out, List<PackedFile> program) throws IOException {
        List<PackedFile> all =
                new ArrayList<>(program.stream().map(file -> file.in(HOME)).toList());
        all.add(new PackedFile("./etc/default/millrace", own.resolve("default"), false));
        all.add(new PackedFile("./lib/systemd/system/millrace.service", own.resolve("millrace.service"), false));
        TarArchive tar = new TarArchive(contents, out);
        tar.add(all);
        tar.addLink("./usr/bin/millrace", "../share/millrace/millrace");
        tar.finish();
    }
}
