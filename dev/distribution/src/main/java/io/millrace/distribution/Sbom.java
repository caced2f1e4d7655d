package io.millrace.distribution;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The software bill of materials of one package, in CycloneDX 1.6. The same contents give the same bytes. */
final class Sbom {
    static final String FILE = "sbom.cdx.json";

    private Sbom() {}

    /** @param packageName the file name of the package */
    static String text(String packageName, String version, List<Component> components) {
        ObjectNode bom = JsonNodeFactory.instance.objectNode();
        bom.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
        bom.putObject("metadata")
                .putObject("component")
                .put("type", "application")
                .put("bom-ref", packageName)
                .put("name", "millrace")
                .put("version", version)
                .put("description", packageName);
        ArrayNode described = bom.putArray("components");
        Set<String> shipped = new LinkedHashSet<>();
        for (Component component : components) {
            described.add(component.json());
            shipped.add(component.reference());
        }

        ArrayNode dependencies = bom.putArray("dependencies");
        Set<String> topLevel = new LinkedHashSet<>(shipped);
        for (Component component : components) {
            List<String> needed =
                    component.dependencies().stream().filter(shipped::contains).toList();
            needed.forEach(topLevel::remove);
            addDependencies(dependencies, component.reference(), needed);
        }
        addDependencies(dependencies, packageName, topLevel);

        bom.put(
                "serialNumber",
                "urn:uuid:" + UUID.nameUUIDFromBytes(bom.toString().getBytes(StandardCharsets.UTF_8)));
        return bom.toPrettyString() + "\n";
    }

    private static void addDependencies(ArrayNode dependencies, String reference, Iterable<String> needed) {
        ArrayNode dependsOn = dependencies.addObject().put("ref", reference).putArray("dependsOn");
        needed.forEach(dependsOn::add);
    }
}
