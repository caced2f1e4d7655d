package io.millrace.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A piece of software in a package: a jar, the Java runtime or a system library.
 *
 * @param json its CycloneDX description
 * @param dependencies the {@code bom-ref} of each component that it needs, whether the package has that one or not
 * @param legalTexts its own license and notice files, by name
 */
record Component(ObjectNode json, List<String> dependencies, Map<String, String> legalTexts) {

    /** The least that describes a component. */
    static ObjectNode describe(String type, String name, String location) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("type", type).put("bom-ref", name).put("name", name);
        setLocation(json, location);
        return json;
    }

    static void setLocation(ObjectNode json, String location) {
        json.putObject("evidence").putArray("occurrences").addObject().put("location", location);
    }

    /** @param expression an SPDX license expression */
    static void setLicense(ObjectNode json, String expression) {
        json.putArray("licenses").addObject().put("expression", expression);
    }

    String reference() {
        return json.path("bom-ref").asText();
    }

    /** Where it is in the package: relative to the installation, or absolute for a system library. */
    String location() {
        return json.at("/evidence/occurrences/0/location").asText();
    }

    /** SPDX identifiers or expressions; the name that the publisher gives where there is no identifier. */
    List<String> licenses() {
        List<String> licenses = new ArrayList<>();
        for (JsonNode choice : json.path("licenses")) {
            JsonNode license = choice.path("license");
            licenses.add(choice.path("expression")
                    .asText(license.path("id").asText(license.path("name").asText())));
        }
        return licenses;
    }
}
