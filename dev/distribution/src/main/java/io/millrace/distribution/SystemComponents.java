package io.millrace.distribution;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes what packages take from the machine that builds them: the Java runtime and, for the image, system libraries. */
final class SystemComponents {
    private static final String GLIBC = "LGPL-2.1-or-later";
    private static final String GCC = "GPL-3.0-or-later WITH GCC-exception-3.1";

    /** @param file the name of one file of the Debian package that the image has */
    private record DebianLibrary(String name, String file, String license) {}

    private static final List<DebianLibrary> LIBRARIES = List.of(
            new DebianLibrary("libc6", "libc.so.6", GLIBC),
            new DebianLibrary("libc-bin", "C.utf8/LC_CTYPE", GLIBC),
            new DebianLibrary("libstdc++6", "libstdc++.so.6", GCC),
            new DebianLibrary("libgcc-s1", "libgcc_s.so.1", GCC),
            new DebianLibrary("zlib1g", "libz.so.1", "Zlib"));

    private SystemComponents() {}

    static Component javaRuntime(RuntimeImage runtime) throws IOException {
        String release = readIfPresent(runtime.jdk().resolve("release"));
        ObjectNode json = Component.describe("platform", "openjdk", "runtime");
        find("^IMPLEMENTOR=\"(.+)\"", release).ifPresent(vendor -> json.put("publisher", vendor));
        find("^JAVA_RUNTIME_VERSION=\"(.+)\"", release)
                .or(() -> find("^JAVA_VERSION=\"(.+)\"", release))
                .ifPresent(
                        version -> json.put("version", version).put("purl", "pkg:generic/openjdk@" + encode(version)));
        find("^SOURCE_REPO=\"(.+)\"", release)
                .ifPresent(url -> json.putArray("externalReferences")
                        .addObject()
                        .put("type", "vcs")
                        .put("url", url));
        Component.setLicense(json, "GPL-2.0-only WITH Classpath-exception-2.0");
        return new Component(
                json, List.of(), Map.of("Notices", "The license and the notices of each module are in runtime/legal."));
    }

    /** @param system the files of the image that come from this machine; their versions are known where it has dpkg */
    static List<Component> libraries(List<PackedFile> system) throws IOException {
        String installed = readIfPresent(Path.of("/var/lib/dpkg/status"));
        String vendor =
                find("^ID=\"?(\\w+)", readIfPresent(Path.of("/etc/os-release"))).orElse("debian");
        List<Component> components = new ArrayList<>();
        for (DebianLibrary library : LIBRARIES) {
            Optional<PackedFile> file = system.stream()
                    .filter(packed -> packed.name().endsWith("/" + library.file()))
                    .findFirst();
            if (file.isEmpty()) {
                continue;
            }
            ObjectNode json = Component.describe(
                    "library", library.name(), "/" + file.get().name());
            find("^Package: " + Pattern.quote(library.name()) + "\n(?:.+\n)*?Version: (.+)", installed)
                    .ifPresent(version -> json.put("version", version)
                            .put("purl", "pkg:deb/" + vendor + "/" + encode(library.name()) + "@" + encode(version)));
            Component.setLicense(json, library.license());
            String copyright = readIfPresent(Path.of("/usr/share/doc", library.name(), "copyright"));
            components.add(
                    new Component(json, List.of(), copyright.isEmpty() ? Map.of() : Map.of("copyright", copyright)));
        }
        return components;
    }

    private static Optional<String> find(String pattern, String text) {
        Matcher match = Pattern.compile(pattern, Pattern.MULTILINE).matcher(text);
        return match.find() ? Optional.of(match.group(1)) : Optional.empty();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String readIfPresent(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }
}
