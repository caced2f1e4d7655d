package io.millrace.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** What may not be called where an epoch is computed. */
class DeterminismTest {
    private static final String[] DETERMINISTIC = {
        "io.millrace.operators..",
        "io.millrace.upgrade.operators..",
        "io.millrace.expression..",
        "io.millrace.plan.postgres..",
        "io.millrace.state..",
        "io.millrace.engine.epoch..",
        "io.millrace.engine.graph.."
    };

    private static final Set<String> UNORDERED =
            Set.of(HashMap.class.getName(), HashSet.class.getName(), IdentityHashMap.class.getName());
    private static final Set<String> MAP_ITERATION = Set.of("entrySet", "keySet", "values", "forEach");
    private static final Set<String> SET_ITERATION = Set.of("iterator", "stream", "forEach", "toArray");

    @Test
    void nothingThatComputesAnEpochReadsAClock() {
        noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.time.Clock.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(java.time.InstantSource.class)
                .because("an epoch that is run again must see the same time: use the epoch's clock")
                .check(Product.CLASSES);
    }

    @Test
    void nothingThatComputesAnEpochIsRandom() {
        noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .should()
                .callMethod(Math.class, "random")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(ThreadLocalRandom.class)
                .orShould()
                .callConstructor(Random.class)
                .because("an epoch that is run again must draw the same")
                .check(Product.CLASSES);
    }

    /** A map may be a field of type {@code Map}: so whoever makes one without an order must not go through any. */
    @Test
    void nothingThatComputesAnEpochGoesThroughACollectionWithoutAnOrder() {
        noClasses()
                .that()
                .resideInAnyPackage("io.millrace.operators..", "io.millrace.upgrade.operators..", "io.millrace.state..")
                .should(new ArchCondition<>("make a hash table and go through a map or set") {
                    @Override
                    public void check(JavaClass type, ConditionEvents events) {
                        boolean makesHashTable = type.getConstructorCallsFromSelf().stream()
                                .anyMatch(call ->
                                        UNORDERED.contains(call.getTargetOwner().getName()));
                        type.getMethodCallsFromSelf().stream()
                                .filter(call -> makesHashTable && goesThrough(call))
                                .forEach(call ->
                                        events.add(SimpleConditionEvent.satisfied(type, call.getDescription())));
                    }
                })
                .because("what an epoch emits must not depend on the order of a hash table")
                .check(Product.CLASSES);
    }

    private static boolean goesThrough(JavaMethodCall call) {
        JavaClass owner = call.getTargetOwner();
        return (owner.isAssignableTo(Map.class) && MAP_ITERATION.contains(call.getName()))
                || (owner.isAssignableTo(Set.class) && SET_ITERATION.contains(call.getName()));
    }

    @Test
    void operatorsStartNoThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.millrace.operators..",
                        "io.millrace.upgrade.operators..",
                        "io.millrace.expression..",
                        "io.millrace.state..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.concurrent.locks..", "java.nio.file..", "java.net.http..")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Executor.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Executors.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Timer.class)
                .orShould()
                .callConstructor(Thread.class, Runnable.class)
                .because("operators compute and return; the engine drives")
                .check(Product.CLASSES);
    }
}
