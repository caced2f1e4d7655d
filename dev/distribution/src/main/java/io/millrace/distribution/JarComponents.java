package io.millrace.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Describes the jars of a package. The CycloneDX plugin describes all dependencies of the program, including the optional ones
 * that a package lacks, so its output is matched against the files that are really shipped.
 */
final class JarComponents {
    private static final String OUR_GROUP = "io.millrace";
    private static final Pattern CLASSIFIER = Pattern.compile("[?&]classifier=([^&]+)");
    private static final Pattern LEGAL_FILE = Pattern.compile(
            "(?i)(?!.*\\.(class|java|json|properties|xml|yml)$).*(licen[cs]e|notice|copying|copyright).*");

    /** These licenses require the library's own copyright line, which their standard text lacks. */
    private static final Pattern NEEDS_COPYRIGHT = Pattern.compile("MIT|ISC|BSD-.*");

    private final Map<String, JsonNode> byFileName = new HashMap<>();
    private final Map<String, List<String>> dependencies = new HashMap<>();
    private final JsonNode corrections;

    /**
     * @param bom the output of the CycloneDX plugin
     * @param corrections CycloneDX fields that replace those from a POM, by {@code group:artifact} or by group
     */
    JarComponents(JsonNode bom, JsonNode corrections) {
        this.corrections = corrections;
        JsonNode program = bom.at("/metadata/component");
        byFileName.put(fileName(program), program);
        bom.path("components").forEach(library -> byFileName.put(fileName(library), library));
        for (JsonNode dependency : bom.path("dependencies")) {
            List<String> needed = new ArrayList<>();
            dependency.path("dependsOn").forEach(reference -> needed.add(reference.asText()));
            dependencies.put(dependency.path("ref").asText(), needed);
        }
    }

    private static String fileName(JsonNode library) {
        Matcher classifier = CLASSIFIER.matcher(library.path("purl").asText());
        return library.path("name").asText() + "-" + library.path("version").asText()
                + (classifier.find() ? "-" + classifier.group(1) : "") + ".jar";
    }

    /** @throws IllegalStateException if a jar is unknown, or a notice that its license requires is missing */
    List<Component> of(List<PackedFile> files) throws IOException {
        List<Component> components = new ArrayList<>();
        for (PackedFile file : files) {
            if (file.name().endsWith(".jar")) {
                components.add(describe(file));
            }
        }
        return components;
    }

    private Component describe(PackedFile jar) throws IOException {
        String fileName = jar.source().getFileName().toString();
        if (fileName.equals(ProgramLibraries.CLASS_PATH_JAR)) {
            return new Component(withHash(Component.describe("file", fileName, jar.name()), jar), List.of(), Map.of());
        }
        JsonNode declared = byFileName.get(fileName);
        if (declared == null) {
            throw new IllegalStateException(jar.name() + " is not among the dependencies of the program");
        }
        ObjectNode json = withHash(declared.deepCopy(), jar);
        json.remove("scope"); // "optional" in a POM says nothing about a package
        Component.setLocation(json, jar.name());
        String group = json.path("group").asText();
        for (String key : List.of(group, group + ":" + json.path("name").asText())) {
            if (corrections.get(key) instanceof ObjectNode fields) {
                json.setAll(fields);
            }
        }
        Component component = new Component(
                json, dependencies.getOrDefault(json.path("bom-ref").asText(), List.of()), legalFiles(jar.source()));
        if (!group.equals(OUR_GROUP)) {
            checkNotices(component);
        }
        return component;
    }

    private static ObjectNode withHash(ObjectNode json, PackedFile jar) throws IOException {
        json.putArray("hashes").addObject().put("alg", "SHA-256").put("content", ProgramLibraries.sha256(jar.source()));
        return json;
    }

    private static void checkNotices(Component library) {
        List<String> licenses = library.licenses();
        boolean hasOwnNotice = !library.legalTexts().isEmpty() || library.json().has("copyright");
        boolean standardTextsSuffice = licenses.stream()
                .allMatch(license -> ThirdPartyNotices.standardText(license).isPresent()
                        && !NEEDS_COPYRIGHT.matcher(license).matches());
        if (licenses.isEmpty() || !(hasOwnNotice || standardTextsSuffice)) {
            throw new IllegalStateException(
                    library.location() + " lacks a known license or its copyright notice (its POM declares " + licenses
                            + "). Look them up in its sources and add them to src/main/files/licenses.json.");
        }
    }

    private static Map<String, String> legalFiles(Path jar) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!entry.isDirectory() && LEGAL_FILE.matcher(entry.getName()).matches()) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        texts.put(entry.getName(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
                    }
                }
            }
        }
        return texts;
    }
}
