package io.millrace.serve.pipeline;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the files of a project would change.
 *
 * @param pipelines those that would change, each after those that it reads
 */
public record ChangePlan(List<Pipeline> pipelines, List<Access> access) {

    /**
     * Some users or roles gain or lose privileges.
     *
     * @param roles with their members, or {@code public} for everybody
     * @param policy if it concerns only the rows of this one
     */
    public record Access(
            String relation,
            boolean gains,
            List<String> roles,
            List<String> privileges,
            @Nullable String policy) {}

    /** What happens to a pipeline. */
    public enum Action {
        CREATE,
        REMOVE,
        /** It keeps its state and its positions. */
        CONTINUE,
        /** Some of it is computed again. */
        REBUILD,
        /** It waits until the user chooses. */
        DECIDE,
        /** Its file is deployed to a cluster, so it waits for {@code millrace deploy}. */
        DEPLOY,
        /** Its SQL cannot run. */
        ERROR;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** What happens to a source, an operator or a table. */
    public enum Effect {
        KEPT,
        FILLED_FROM_STATE,
        READ_AGAIN,
        /** Of an append-only sink: it gets only what follows the switch. */
        CONTINUES,
        NEEDS_DECISION,
        DROPPED;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** @param message why it waits or cannot run, or something else that the user has to know */
    public record Pipeline(
            String name,
            Action action,
            @Nullable String message,
            @Nullable String hint,
            List<Part> parts,
            List<Dependent> dependents,
            List<Difference> differences) {}

    /**
     * @param kind "source", "operator" or "table"
     * @param tables those that it contributes to
     * @param events how many have to be read for it, at most; null if none, or if that is not known
     */
    public record Part(
            String kind,
            String name,
            List<String> tables,
            Effect effect,
            @Nullable Long events) {}

    /** @param rebuilt whether it is computed again from the beginning, rather than getting the changed rows */
    public record Dependent(String name, boolean rebuilt) {}

    /** The rows of a table that the new SQL computes differently from the same input. */
    public record Difference(String table, long added, long removed, long changed, List<Sample> samples) {}

    /** The text of each column; null for a row that does not exist on that side. */
    public record Sample(
            @Nullable Map<String, @Nullable String> before,
            @Nullable Map<String, @Nullable String> after) {}
}
