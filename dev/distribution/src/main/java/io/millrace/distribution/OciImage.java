package io.millrace.distribution;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * An image for containers, as a tar with the layout of the Open Container Initiative, which {@code podman} and {@code skopeo} read. Older
 * {@code docker load} wants {@code manifest.json}, which is there, too, over the same blobs.
 */
final class OciImage {
    static final int USER = 10001;

    private static final String OCI = "application/vnd.oci.image.";
    private static final ObjectWriter JSON = Json.mapper().writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private final CompressedFiles contents;
    private final Path folder;
    private final List<Blob> layers = new ArrayList<>();
    private final List<String> uncompressed = new ArrayList<>();

    /** Something that is called by its digest. */
    private record Blob(String digest, long size) {
        Map<String, Object> as(String type) {
            return Map.of("mediaType", OCI + type, "digest", "sha256:" + digest, "size", size);
        }
    }

    /** @param folder for blobs, until the image is written */
    OciImage(CompressedFiles contents, Path folder) throws IOException {
        this.contents = contents;
        this.folder = folder;
        FileTrees.delete(folder);
        Files.createDirectories(folder);
    }

    interface Filling {
        void fill(TarArchive tar) throws IOException;
    }

    void addLayer(Filling filling) throws IOException {
        MessageDigest digest = sha256();
        MessageDigest plain = sha256();
        Path file = folder.resolve("layer");
        try (OutputStream out = new DigestOutputStream(new BufferedOutputStream(Files.newOutputStream(file)), digest)) {
            TarArchive tar = new TarArchive(contents, out, plain);
            filling.fill(tar);
            tar.finish();
        }
        layers.add(keep(file, digest));
        uncompressed.add("sha256:" + hex(plain));
    }

    private Blob keep(Path file, MessageDigest digest) throws IOException {
        String name = hex(digest);
        Files.move(file, folder.resolve(name));
        return new Blob(name, Files.size(folder.resolve(name)));
    }

    private Blob keep(Object json) throws IOException {
        byte[] bytes = JSON.writeValueAsBytes(json);
        MessageDigest digest = sha256();
        digest.update(bytes);
        return keep(Files.write(folder.resolve("json"), bytes), digest);
    }

    /** @param name such as {@code millrace:1.0} */
    void write(Path file, String name) throws IOException {
        Blob config = keep(Map.of(
                "architecture", RuntimeImage.isArm() ? "arm64" : "amd64",
                "os", "linux",
                "created", TarArchive.TIME.toString(),
                "config",
                        Map.of(
                                "User", USER + ":" + USER,
                                "Env", List.of("PATH=/usr/bin", "LC_ALL=C.UTF-8", "HOME=/data"),
                                "Entrypoint", List.of("/usr/bin/millrace"),
                                "Cmd", List.of("up"),
                                "WorkingDir", "/data",
                                "Volumes", Map.of("/data", Map.of())),
                "rootfs", Map.of("type", "layers", "diff_ids", uncompressed)));
        Blob manifest = keep(Map.of(
                "schemaVersion",
                2,
                "mediaType",
                OCI + "manifest.v1+json",
                "config",
                config.as("config.v1+json"),
                "layers",
                layers.stream().map(layer -> layer.as("layer.v1.tar+gzip")).toList()));
        Map<String, Object> listed = new TreeMap<>(manifest.as("manifest.v1+json"));
        listed.put("annotations", Map.of("org.opencontainers.image.ref.name", name.substring(name.indexOf(':') + 1)));
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file));
                TarArchiveOutputStream tar = new TarArchiveOutputStream(out, "UTF-8")) {
            add(tar, "oci-layout", Map.of("imageLayoutVersion", "1.0.0"));
            add(tar, "index.json", Map.of("schemaVersion", 2, "manifests", List.of(listed)));
            List<Blob> blobs = new ArrayList<>(layers);
            blobs.add(config);
            blobs.add(manifest);
            add(
                    tar,
                    "manifest.json",
                    List.of(Map.of(
                            "Config", path(config),
                            "RepoTags", List.of(name),
                            "Layers", layers.stream().map(OciImage::path).toList())));
            for (Blob blob : blobs) {
                putEntry(tar, path(blob), blob.size());
                Files.copy(folder.resolve(blob.digest()), tar);
                tar.closeArchiveEntry();
            }
        }
        FileTrees.delete(folder);
    }

    private static String path(Blob blob) {
        return "blobs/sha256/" + blob.digest();
    }

    private static void add(TarArchiveOutputStream tar, String name, Object json) throws IOException {
        byte[] bytes = text(json).getBytes(StandardCharsets.UTF_8);
        putEntry(tar, name, bytes.length);
        tar.write(bytes);
        tar.closeArchiveEntry();
    }

    private static void putEntry(TarArchiveOutputStream tar, String name, long size) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(size);
        entry.setModTime(TarArchive.TIME.toEpochMilli());
        tar.putArchiveEntry(entry);
    }

    private static String text(Object json) throws JsonProcessingException {
        return JSON.writeValueAsString(json);
    }

    private static String hex(MessageDigest digest) {
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every Java has it
        }
    }
}
