package io.millrace.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The layers: {@code core <- infra <- {connect, serve} <- runtime <- app}, and {@code dev} for tests and packaging. */
class ArchitectureTest {
    /** The other layers that each layer may use. */
    private static final Map<String, Set<String>> BELOW = Map.of(
            "core", Set.of(),
            "infra", Set.of("core"),
            "connect", Set.of("core", "infra"),
            "serve", Set.of("core", "infra"),
            "runtime", Set.of("core", "infra", "connect", "serve"),
            "app", Set.of("core", "infra", "connect", "serve", "runtime"),
            "dev", Set.of("core", "infra", "connect", "serve", "runtime", "app"));

    @Test
    void everyModuleIsInALayerAndInTheBuild() throws IOException {
        assertThat(MavenModule.ALL).extracting(MavenModule::layer).isSubsetOf(BELOW.keySet());
        List<Path> onDisk = new ArrayList<>();
        for (String layer : BELOW.keySet()) {
            // The depth of connect/format/avro/pom.xml.
            try (Stream<Path> poms =
                    Files.find(MavenModule.ROOT.resolve(layer), 3, (file, attributes) -> file.endsWith("pom.xml"))) {
                poms.map(Path::getParent).forEach(onDisk::add);
            }
        }
        assertThat(MavenModule.ALL).extracting(MavenModule::path).containsExactlyInAnyOrderElementsOf(onDisk);
    }

    @Test
    void theRulesSeeTheClassesOfEveryModule() {
        List<Path> classFiles = Product.CLASSES.stream()
                .map(type -> Path.of(type.getSource().orElseThrow().getUri()))
                .toList();
        assertThat(Product.MODULES)
                .allMatch(module -> classFiles.stream().anyMatch(file -> file.startsWith(module.path())));
    }

    @Test
    void modulesDependOnlyOnTheirOwnLayerAndThoseBelow() {
        Map<String, MavenModule> byArtifact =
                MavenModule.ALL.stream().collect(Collectors.toMap(MavenModule::artifactId, module -> module));
        List<String> violations = new ArrayList<>();
        for (MavenModule module : MavenModule.ALL) {
            Stream<MavenModule> main =
                    module.dependencies().stream().flatMap(id -> Stream.ofNullable(byArtifact.get(id)));
            Stream<MavenModule> test = module.testDependencies().stream()
                    .flatMap(id -> Stream.ofNullable(byArtifact.get(id)))
                    .filter(MavenModule::isProduct);
            Set<String> below = BELOW.getOrDefault(module.layer(), Set.of());
            Stream.concat(main, test)
                    .filter(used -> !used.layer().equals(module.layer()) && !below.contains(used.layer()))
                    .forEach(used -> violations.add(module.folder() + " -> " + used.folder()));
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void noOtherModuleImportsTheUpgradeModule() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.millrace.upgrade..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.millrace.upgrade..")
                .because("what earlier releases have stored is known in one place, and reached through services")
                .check(Product.CLASSES);
    }

    @Test
    void onlyThePackageThatStoresPlansSeesTheirJson() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.millrace.plan.json", "io.millrace.upgrade..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("io\\.millrace\\.plan\\.json\\.(CompiledPlanJson|PlanReader|PlanWriter)")
                .orShould()
                .callMethod("io.millrace.plan.json.PlanDocument", "json")
                .because("others use the typed plan, or an operation of PlanDocument")
                .check(Product.CLASSES);
    }

    @Test
    void theCoreHasNoKafkaAndNoHttpServer() {
        assertThat(MavenModule.ALL)
                .filteredOn(module -> module.layer().equals("core"))
                .flatExtracting(MavenModule::dependencies)
                .noneMatch(artifact -> artifact.contains("kafka") || artifact.contains("javalin"));
    }

    @Test
    void noPackageOfThePlannerHasMoreThanFortyFiles() {
        Map<String, Long> files = Product.CLASSES.stream()
                .filter(type -> type.isTopLevelClass()
                        && type.getName().matches("io\\.millrace\\.(planner|optimizer|flinksql)\\..*"))
                .collect(Collectors.groupingBy(type -> type.getPackageName(), Collectors.counting()));
        assertThat(files)
                .isNotEmpty()
                .allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(40));
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.millrace.(**)").should().beFreeOfCycles().check(Product.CLASSES);
    }

    @Test
    void onlyTheRewritesAndTheConformanceTestsUseTheClassesOfFlinksPlanner() {
        assertThat(MavenModule.ALL)
                .filteredOn(module -> Stream.concat(module.dependencies().stream(), module.testDependencies().stream())
                        .anyMatch("flink-table-planner_2.12"::equals))
                .extracting(MavenModule::folder)
                .containsExactly("core/flink-sql", "dev/conformance");
    }

    @Test
    void theEngineDoesNotKnowThePlanner() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.millrace.data..",
                        "io.millrace.plan..",
                        "io.millrace.state..",
                        "io.millrace.dataflow..",
                        "io.millrace.operators..",
                        "io.millrace.engine..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.flink.table.planner..", "org.apache.flink.table.api.internal..")
                .because("a known pipeline starts without loading the planner")
                .check(Product.CLASSES);
    }
}
