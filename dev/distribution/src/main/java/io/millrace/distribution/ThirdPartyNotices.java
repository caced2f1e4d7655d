package io.millrace.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.cyclonedx.Version;

/** The licenses and notices of the third-party software in one package: a list of components, then each distinct text once. */
final class ThirdPartyNotices {
    static final String FILE = "THIRD-PARTY-NOTICES.txt";

    private static final String HEAD = """
            Third-party software in this package

            Each entry names a component, where it is, and its licenses. Numbers in brackets refer to the texts at the end of this
            file: the standard text of each license, and the license and notice files that the component brings.
            """;

    private final StringBuilder out = new StringBuilder(HEAD);
    private final Map<String, Integer> numbers = new LinkedHashMap<>();

    private ThirdPartyNotices() {}

    static String text(List<Component> components) {
        ThirdPartyNotices notices = new ThirdPartyNotices();
        for (Component component : components) {
            // Millrace's own jars have neither, unless they contain third-party work.
            if (!component.licenses().isEmpty() || !component.legalTexts().isEmpty()) {
                notices.add(component);
            }
        }
        notices.numbers.forEach((text, number) -> notices.out
                .append("\n\n======== [" + number + "] ========\n\n")
                .append(text)
                .append('\n'));
        return notices.out.toString();
    }

    /** The text of a license by its SPDX identifier, from the CycloneDX library. */
    static Optional<String> standardText(String identifier) {
        try (InputStream in = Version.class.getResourceAsStream("/licenses/" + identifier + ".txt")) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(Component component) {
        JsonNode json = component.json();
        out.append('\n').append(title(json)).append('\n');
        line("Location", component.location());
        json.path("components").forEach(part -> line("Contains", title(part)));
        for (String license : component.licenses()) {
            // The text of an exception is among the component's own files.
            Optional<String> text = standardText(license.replaceFirst(" WITH .*", ""));
            line("License", text.isPresent() ? license + " " + reference(text.get()) : license);
        }
        if (json.has("copyright")) {
            line("Copyright", json.path("copyright").asText());
        }
        for (JsonNode link : json.path("externalReferences")) {
            if (link.path("type").asText().equals("vcs")) {
                line("Source", link.path("url").asText());
            }
        }
        component.legalTexts().forEach((name, text) -> line(name, reference(text)));
    }

    private static String title(JsonNode json) {
        String group = json.has("group") ? json.path("group").asText() + ":" : "";
        return (group + json.path("name").asText() + " " + json.path("version").asText()).strip();
    }

    private void line(String label, String value) {
        out.append("    ").append(label).append(": ").append(value).append('\n');
    }

    private String reference(String text) {
        numbers.putIfAbsent(text.strip(), numbers.size() + 1);
        return "[" + numbers.get(text.strip()) + "]";
    }
}
