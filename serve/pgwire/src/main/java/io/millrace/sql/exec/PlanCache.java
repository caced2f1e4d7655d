package io.millrace.sql.exec;

import io.millrace.base.SearchPath;
import io.millrace.plan.type.Type;
import io.millrace.planner.ReadDefinitions;
import io.millrace.sql.type.SqlType;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The plans of recent statements, for all sessions. Many drivers prepare a statement again for each run. Thread-safe. */
public final class PlanCache {
    /** A plan takes up to a hundred bytes for each character of its statement. */
    private static final long MAX_WEIGHT =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64) / 100;

    private static final int WEIGHT_OF_A_PLAN = 100;
    private static final int MAX_PLANS_PER_STATEMENT = 16;

    private final Map<Key, Statement> recent = new LinkedHashMap<>(16, 0.75f, true);
    private long weight;

    /**
     * All that the meaning of a statement depends on, besides its text and its parameters.
     *
     * @param revision that of the served tables
     */
    public record Scope(long revision, ReadDefinitions definitions, SearchPath path, ZoneId zone) {}

    /** @param targets the columns to which a write assigns the values of the query */
    public record Key(String text, List<Object> targets, List<@Nullable SqlType> declared, Scope scope) {}

    /** @param types null for a plan of which all arguments are constants */
    private record Variant(ReadPlan plan, @Nullable List<Type> types, Map<Integer, Optional<String>> constants) {
        boolean serves(@Nullable List<Type> wanted, List<@Nullable String> texts) {
            for (Map.Entry<Integer, Optional<String>> constant : constants.entrySet()) {
                if (!Objects.equals(constant.getValue().orElse(null), texts.get(constant.getKey()))) {
                    return false;
                }
            }
            return Objects.equals(types, wanted);
        }

        long weight() {
            return WEIGHT_OF_A_PLAN
                    + constants.values().stream()
                            .mapToLong(text -> text.orElse("").length())
                            .sum();
        }
    }

    /** Something about a statement that is computed once. */
    @SuppressWarnings("UnusedTypeParameter") // the type of its value
    public record Fact<T>(String name) {}

    /** What is known about one statement. */
    public final class Statement {
        private final Key key;
        private final Map<Fact<?>, Object> facts = new ConcurrentHashMap<>();
        private volatile List<Variant> variants = List.of();
        private volatile boolean isEvicted;

        private Statement(Key key) {
            this.key = key;
        }

        /** Whether a session that has kept it can go on using it. */
        public boolean isValidIn(Scope scope) {
            return !isEvicted && key.scope.equals(scope);
        }

        @SuppressWarnings("unchecked") // only this method adds facts
        public <T> T get(Fact<T> fact, Supplier<T> compute) {
            T known = (T) facts.get(fact);
            if (known == null) {
                known = compute.get();
                facts.put(fact, known);
            }
            return known;
        }

        /** @param types null for a plan of which all arguments are constants */
        public ReadPlan plan(@Nullable List<Type> types, List<@Nullable String> texts, Supplier<ReadPlan> bind) {
            for (Variant variant : variants) {
                if (variant.serves(types, texts)) {
                    return variant.plan;
                }
            }
            ReadPlan plan = bind.get();
            if (plan.isReusable()) {
                Map<Integer, Optional<String>> constants = new HashMap<>();
                plan.bound()
                        .constants()
                        .forEach(position -> constants.put(position, Optional.ofNullable(texts.get(position))));
                add(this, new Variant(plan, types, constants));
            }
            return plan;
        }

        private long weight() {
            return WEIGHT_OF_A_PLAN
                    + key.text.length() * (1L + variants.size())
                    + variants.stream().mapToLong(Variant::weight).sum();
        }
    }

    public synchronized Statement statement(Key key) {
        Statement statement = recent.get(key);
        if (statement == null) {
            statement = new Statement(key);
            recent.put(key, statement);
            weight += statement.weight();
            evict();
        }
        return statement;
    }

    private synchronized void add(Statement statement, Variant variant) {
        if (!statement.isEvicted) {
            weight -= statement.weight();
            statement.variants = Stream.concat(Stream.of(variant), statement.variants.stream())
                    .limit(MAX_PLANS_PER_STATEMENT)
                    .toList();
            weight += statement.weight();
            evict();
        }
    }

    private void evict() {
        for (Iterator<Statement> oldest = recent.values().iterator(); weight > MAX_WEIGHT; ) {
            Statement statement = oldest.next();
            oldest.remove();
            weight -= statement.weight();
            statement.isEvicted = true;
            statement.variants = List.of();
        }
    }
}
