package io.millrace.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The classes and sources of all modules that users get, including the optional ones. */
final class Product {
    static final List<MavenModule> MODULES =
            MavenModule.ALL.stream().filter(MavenModule::isProduct).toList();

    /** Shared by all tests, because importing takes longer than all rules. */
    static final JavaClasses CLASSES = new ClassFileImporter()
            .importPaths(MODULES.stream().map(Product::classFolder).toList());

    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^\\s*(/\\*|\\*|//).*$");

    private Product() {}

    static Path classFolder(MavenModule module) {
        Path ownBuild = Path.of(System.getProperty("build.directory", "target")).toAbsolutePath();
        return module.path()
                .resolve(Path.of("").toAbsolutePath().relativize(ownBuild))
                .resolve("classes/io/millrace");
    }

    /** The names, without extension, of the main source files in these layers whose code contains a match. */
    static List<String> sourcesMatching(String regex, String... layers) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        List<String> names = new ArrayList<>();
        for (MavenModule module : MODULES) {
            if (!List.of(layers).contains(module.layer())) {
                continue;
            }
            try (Stream<Path> files = Files.walk(module.path().resolve("src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String code = COMMENT_LINE.matcher(Files.readString(file)).replaceAll("");
                    if (pattern.matcher(code).find()) {
                        names.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        return names;
    }
}
