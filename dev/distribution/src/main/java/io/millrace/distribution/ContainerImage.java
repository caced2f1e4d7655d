package io.millrace.distribution;

import com.google.cloud.tools.jib.api.CacheDirectoryCreationException;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.InvalidImageReferenceException;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.JibContainerBuilder;
import com.google.cloud.tools.jib.api.RegistryException;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.AbsoluteUnixPath;
import com.google.cloud.tools.jib.api.buildplan.FileEntriesLayer;
import com.google.cloud.tools.jib.api.buildplan.FileEntry;
import com.google.cloud.tools.jib.api.buildplan.FilePermissions;
import com.google.cloud.tools.jib.api.buildplan.Platform;
import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** An image in the format of {@code docker save}, written by Jib. It has no base image, so it needs neither a registry nor a daemon. */
final class ContainerImage {
    private static final String USER = "10001:10001";
    private static final String ROOT = "0:0";
    private static final AbsoluteUnixPath DATA = AbsoluteUnixPath.get("/data");

    private ContainerImage() {}

    /** @param name such as {@code millrace:1.0} */
    static void write(Path image, String name, List<List<PackedFile>> layers) throws IOException {
        // Jib's cache would keep the layers of every build.
        Path cache = Files.createTempDirectory(image.toAbsolutePath().getParent(), "jib");
        try {
            JibContainerBuilder builder = Jib.fromScratch()
                    .setPlatforms(Set.of(new Platform(RuntimeImage.isArm() ? "arm64" : "amd64", "linux")))
                    .setCreationTime(PackedFile.TIME)
                    .setUser(USER)
                    .addEnvironmentVariable("PATH", "/usr/bin")
                    .addEnvironmentVariable("LC_ALL", "C.UTF-8")
                    .addEnvironmentVariable("HOME", DATA.toString())
                    .setEntrypoint("/usr/bin/millrace")
                    .setProgramArguments("up")
                    .setWorkingDirectory(DATA)
                    .addVolume(DATA)
                    .addFileEntriesLayer(writableFolders(cache));
            layers.forEach(files -> builder.addFileEntriesLayer(layer(files)));
            builder.containerize(Containerizer.to(TarImage.at(image).named(name))
                    .setBaseImageLayersCache(cache)
                    .setApplicationLayersCache(cache));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while writing " + image, e);
        } catch (InvalidImageReferenceException
                | RegistryException
                | CacheDirectoryCreationException
                | ExecutionException e) {
            throw new IOException("cannot write " + image, e);
        } finally {
            FileTrees.delete(cache);
        }
    }

    /** @param folder any; Jib does not copy its contents */
    private static FileEntriesLayer writableFolders(Path folder) {
        return FileEntriesLayer.builder()
                .addEntry(entry(folder, "/tmp", 0777, ROOT)) // Jib cannot set the sticky bit
                .addEntry(entry(folder, DATA.toString(), 0755, USER))
                .build();
    }

    private static FileEntriesLayer layer(List<PackedFile> files) {
        FileEntriesLayer.Builder layer = FileEntriesLayer.builder();
        files.forEach(file -> layer.addEntry(entry(file.source(), "/" + file.name(), file.mode(), ROOT)));
        return layer.build();
    }

    private static FileEntry entry(Path source, String path, int mode, String owner) {
        FilePermissions permissions = FilePermissions.fromOctalString(Integer.toOctalString(mode));
        return new FileEntry(source, AbsoluteUnixPath.get(path), permissions, PackedFile.TIME, owner);
    }
}
