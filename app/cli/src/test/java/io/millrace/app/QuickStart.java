package io.millrace.app;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Lets a command that is started very often start in half the time: with an archive of its classes that Java can map. Java takes
 * classes into one from jars only, so what was just compiled is put into jars first.
 */
final class QuickStart {
    private static final Path FOLDER = Path.of("target", "quick-start").toAbsolutePath();

    private final Path archive;
    private final String classPath;

    /** @param name of the command: another one needs other classes */
    QuickStart(String name) throws IOException {
        Files.createDirectories(FOLDER);
        List<String> jars = new ArrayList<>();
        String entries = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        FileTime newest = FileTime.fromMillis(0);
        for (String entry : entries.split(File.pathSeparator)) {
            Path path = Path.of(entry).toAbsolutePath();
            Path jar = Files.isDirectory(path) ? jar(path) : path;
            if (Files.exists(jar)) {
                jars.add(jar.toString());
                FileTime changed = Files.getLastModifiedTime(jar);
                newest = changed.compareTo(newest) > 0 ? changed : newest;
            }
        }
        classPath = String.join(File.pathSeparator, jars);
        archive = FOLDER.resolve(name + "-" + Integer.toHexString(classPath.hashCode()) + ".jsa");
        if (Files.exists(archive) && Files.getLastModifiedTime(archive).compareTo(newest) < 0) {
            Files.delete(archive);
        }
    }

    /** A jar with what is in a folder; the one that is there if nothing has changed since. */
    private static Path jar(Path folder) throws IOException {
        Path jar = FOLDER.resolve(Integer.toHexString(folder.hashCode()) + ".jar");
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        if (files.isEmpty()) {
            return folder.resolve("nothing.jar");
        }
        boolean isNew = Files.exists(jar);
        for (Path file : files) {
            isNew = isNew && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(jar)) <= 0;
        }
        if (!isNew) {
            try (OutputStream out = Files.newOutputStream(jar);
                    ZipOutputStream zip = new ZipOutputStream(out)) {
                zip.setLevel(0);
                for (Path file : files) {
                    zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
                    Files.copy(file, zip);
                }
            }
        }
        return jar;
    }

    /** Whether there is an archive. */
    boolean isThere() {
        return Files.exists(archive);
    }

    /** For the JVM; the class path takes the place of an earlier one. */
    List<String> options() {
        return isThere() ? options("-XX:SharedArchiveFile=") : List.of();
    }

    /** For a process that leaves an archive when it ends, if not by a kill. */
    List<String> optionsToLeaveOne() {
        return isThere() ? options() : options("-XX:ArchiveClassesAtExit=");
    }

    private List<String> options(String use) {
        return List.of("-cp", classPath, "-XX:+UseSerialGC", "-Xlog:cds=off", "-Xlog:cds+dynamic=off", use + archive);
    }
}
