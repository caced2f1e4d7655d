package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.ArchiveInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.cyclonedx.Version;
import org.cyclonedx.parsers.JsonParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads each package that the build has made, and holds its SBOM and notices against its files. */
@Tag("slow")
class PackageContentsIT {
    private static final Path BUILT_JARS = Path.of("../../app/target/lib");

    /** The folder of the installation in an archive, the Debian package and the image. */
    private static final Pattern HOME = Pattern.compile("^(millrace-[^/]+|\\./usr/share/millrace|opt/millrace)/");

    /** SHA-256 by file name. The packages have the same jars, and hashing each once saves most of this test's time. */
    private static final Map<String, String> BUILT_HASHES = new HashMap<>();

    /** Names within the installation; other files have their absolute path. */
    private final Set<String> names = new TreeSet<>();

    /** SHA-256 by name. */
    private final Map<String, String> jars = new TreeMap<>();

    private final Map<String, String> texts = new TreeMap<>();

    static List<Path> packages() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            return files.filter(file -> file.getFileName().toString().matches("millrace.*\\.(tar\\.gz|deb|tar)"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("packages")
    void holdsUnchangedJarsAndDescribesThem(Path file) throws Exception {
        read(file);
        assertThat(jars).hasSizeGreaterThan(100);
        assertThat(names)
                .contains(
                        "dbt-millrace/pyproject.toml",
                        "dbt-millrace/src/dbt/adapters/millrace/adapter.py",
                        "dbt-millrace/src/dbt/include/millrace/dbt_project.yml",
                        "dbt-millrace/src/dbt/include/millrace/macros/models.sql");

        assertThat(texts).containsKeys(Sbom.FILE, ThirdPartyNotices.FILE);
        assertThat(new JsonParser().validate(texts.get(Sbom.FILE), Version.VERSION_16))
                .isEmpty();
        Map<String, String> describedJars = new TreeMap<>();
        List<String> others = new ArrayList<>();
        for (JsonNode component :
                new ObjectMapper().readTree(texts.get(Sbom.FILE)).path("components")) {
            String location = component.at("/evidence/occurrences/0/location").asText();
            if (location.endsWith(".jar")) {
                describedJars.put(location, component.at("/hashes/0/content").asText());
            } else {
                others.add(component.path("name").asText());
                assertThat(names).anyMatch(name -> name.startsWith(location));
            }
            if (!location.matches("app/lib/(millrace|optional)-.*")) {
                assertThat(notice(location)).as(location).containsPattern("License: .*\\[\\d+]|Copyright: ");
            }
        }
        assertThat(describedJars).isEqualTo(jars);
        assertThat(jars.keySet().stream().anyMatch(name -> name.startsWith("app/lib/optional/duckdb_jdbc")))
                .as("DuckDB")
                .isEqualTo(names.contains("runtime/bin/java") || file.toString().endsWith(".deb"));
        assertThat(others.contains("openjdk")).isEqualTo(names.contains("runtime/bin/java"));
        assertThat(names.contains("runtime/bin/javac"))
                .as("the compiler for functions")
                .isEqualTo(names.contains("runtime/bin/java"));
        assertThat(others.contains("libc6")).isEqualTo(file.toString().endsWith("-image.tar"));
        assertThat(texts.get(ThirdPartyNotices.FILE))
                .contains(
                        "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION", // the Apache License
                        "Apache Kafka\nCopyright", // a NOTICE file
                        "Contains: org.apache.flink:flink-sql-avro-confluent-registry",
                        "SIL OPEN FONT LICENSE");
    }

    /** The entry of one component in the notices. */
    private String notice(String location) {
        String notices = texts.get(ThirdPartyNotices.FILE);
        int start = notices.indexOf("Location: " + location + "\n");
        return start < 0 ? "" : notices.substring(start, notices.indexOf("\n\n", start));
    }

    private void read(Path file) throws Exception {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            if (file.toString().endsWith(".tar.gz")) {
                readFiles(in);
                return;
            }
            ArchiveInputStream<?> outer =
                    file.toString().endsWith(".deb") ? new ArArchiveInputStream(in) : new TarArchiveInputStream(in);
            for (ArchiveEntry entry = outer.getNextEntry(); entry != null; entry = outer.getNextEntry()) {
                if (entry.getName().endsWith(".tar.gz") && !entry.getName().equals("control.tar.gz")) {
                    readFiles(outer);
                }
            }
        }
    }

    private void readFiles(InputStream compressed) throws Exception {
        TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(compressed, 1 << 16));
        for (ArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            String name = HOME.matcher(entry.getName()).find()
                    ? HOME.matcher(entry.getName()).replaceFirst("")
                    : "/" + entry.getName();
            names.add(name);
            if (name.startsWith("app/lib/") && name.endsWith(".jar")) {
                jars.put(name, hashOfUnchanged(name, tar.readAllBytes()));
            } else if (name.equals(Sbom.FILE) || name.equals(ThirdPartyNotices.FILE)) {
                texts.put(name, new String(tar.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    /** Fails unless a jar is the one that Maven has built or downloaded. */
    private static String hashOfUnchanged(String name, byte[] packed) throws IOException {
        Path built = BUILT_JARS.resolve(Path.of(name).getFileName());
        if (built.endsWith(ProgramLibraries.CLASS_PATH_JAR)) {
            return sha256(packed);
        }
        assertThat(Arrays.mismatch(packed, Files.readAllBytes(built)))
                .as("the first byte of %s that differs from %s", name, built)
                .isEqualTo(-1);
        return BUILT_HASHES.computeIfAbsent(name, same -> sha256(packed));
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
