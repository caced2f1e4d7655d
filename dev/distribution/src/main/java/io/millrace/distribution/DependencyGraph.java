package io.millrace.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the program needs, and what that needs, as Maven's {@code dependency:tree} writes it with all that it otherwise leaves out: who
 * else needs a library.
 */
final class DependencyGraph {
    private static final String MODULE_PREFIX = "io\\.millrace:millrace-(connect-)?";

    private final String root;
    private final Map<String, Set<String>> needed = new LinkedHashMap<>();
    private final Map<String, Set<String>> versions = new LinkedHashMap<>();
    private final Set<String> optional = new TreeSet<>();

    private DependencyGraph(JsonNode tree) {
        root = name(tree);
        add(tree);
        tree.path("children").forEach(child -> {
            if (child.path("optional").asBoolean()) {
                optional.add(name(child));
            }
        });
    }

    static DependencyGraph read(Path json) throws IOException {
        return new DependencyGraph(Json.mapper().readTree(json.toFile()));
    }

    private void add(JsonNode node) {
        Set<String> children = needed.computeIfAbsent(name(node), name -> new LinkedHashSet<>());
        versions.computeIfAbsent(name(node), name -> new LinkedHashSet<>())
                .add(node.path("version").asText());
        for (JsonNode child : node.path("children")) {
            if (!List.of("test", "provided").contains(child.path("scope").asText())) {
                children.add(name(child));
                add(child);
            }
        }
    }

    /** Without the version: of each library there is one. */
    private static String name(JsonNode node) {
        String classifier = node.path("classifier").asText();
        return node.path("groupId").asText() + ":" + node.path("artifactId").asText()
                + (classifier.isEmpty() ? "" : "::" + classifier);
    }

    /**
     * The libraries that are there for optional connectors alone, by connector.
     *
     * @return {@code group:artifact:version} with each version that somebody asks for, and {@code :classifier} if there is one
     */
    Map<String, Set<String>> ofOptionalConnectors() {
        Set<String> core = reached(root, optional);
        Map<String, Set<String>> found = new TreeMap<>();
        for (String connector : optional) {
            Set<String> coordinates = new TreeSet<>();
            for (String library : reached(connector, core)) {
                if (!library.equals(connector)) {
                    versions.get(library).forEach(version -> coordinates.add(withVersion(library, version)));
                }
            }
            found.put(connector.replaceFirst(MODULE_PREFIX, ""), coordinates);
        }
        return found;
    }

    private static String withVersion(String library, String version) {
        String[] parts = library.split("::", -1);
        return parts[0] + ":" + version + (parts.length > 1 ? ":" + parts[1] : "");
    }

    private Set<String> reached(String start, Set<String> borders) {
        Set<String> seen = new LinkedHashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            String next = open.pop();
            if (!borders.contains(next) && seen.add(next)) {
                open.addAll(needed.get(next));
            }
        }
        return seen;
    }
}
