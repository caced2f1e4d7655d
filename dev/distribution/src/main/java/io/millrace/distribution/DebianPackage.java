package io.millrace.distribution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.vafer.jdeb.Console;
import org.vafer.jdeb.DataProducer;
import org.vafer.jdeb.DebMaker;
import org.vafer.jdeb.PackagingException;
import org.vafer.jdeb.mapping.Mapper;
import org.vafer.jdeb.mapping.PermMapper;
import org.vafer.jdeb.producers.DataProducerFile;
import org.vafer.jdeb.producers.DataProducerLink;
import org.vafer.jdeb.utils.MapVariableResolver;

/** A {@code .deb}, written by jdeb. */
final class DebianPackage {
    private static final int LINK_MODE = 0777;

    private DebianPackage() {}

    static String fileName(String version) {
        return "millrace_" + debianVersion(version) + "_all.deb";
    }

    /** Debian marks a pre-release with {@code ~}. */
    private static String debianVersion(String version) {
        return version.replace("-", "~");
    }

    /**
     * @param debian the folder {@code src/main/files/debian}
     * @param version Maven's
     */
    static void write(Path deb, List<PackedFile> program, Path debian, String version) throws IOException {
        List<DataProducer> data = new ArrayList<>();
        program.forEach(file -> data.add(producer(file.in("usr/share/millrace"))));
        data.add(producer(new PackedFile("etc/default/millrace", debian.resolve("default"), false)));
        data.add(producer(
                new PackedFile("lib/systemd/system/millrace.service", debian.resolve("millrace.service"), false)));
        data.add(new DataProducerLink(
                "usr/bin/millrace", "../share/millrace/millrace", true, null, null, withMode(LINK_MODE)));

        DebMaker maker = new DebMaker(new Warnings(), data, null);
        maker.setDeb(deb.toFile());
        maker.setControl(debian.resolve("control").toFile());
        maker.setEncoding(StandardCharsets.UTF_8);
        maker.setResolver(new MapVariableResolver(Map.of("version", debianVersion(version))));
        maker.setOutputTimestampMs(PackedFile.TIME.toEpochMilli());
        try {
            maker.validate();
            maker.makeDeb();
        } catch (PackagingException e) {
            throw new IOException("cannot write " + deb, e);
        }
    }

    private static DataProducer producer(PackedFile file) {
        return new DataProducerFile(file.source().toFile(), file.name(), null, null, withMode(file.mode()));
    }

    private static Mapper[] withMode(int mode) {
        return new Mapper[] {new PermMapper(0, 0, "root", "root", mode, -1, 0, null)};
    }

    /** jdeb also reports every file that it adds. */
    private static final class Warnings implements Console {
        @Override
        public void debug(String message) {}

        @Override
        public void info(String message) {}

        @Override
        public void warn(String message) {
            System.err.println(message);
        }
    }
}
