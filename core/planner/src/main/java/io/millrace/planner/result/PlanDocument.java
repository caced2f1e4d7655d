package io.millrace.planner.result;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.millrace.plan.Plan;
import io.millrace.plan.json.PlanReader;
import java.lang.ref.SoftReference;
import org.jspecify.annotations.Nullable;

/** A {@link Plan} with its stored form. That text names a pipeline's state, so it is kept byte for byte, and decides equality. Thread-safe. */
public final class PlanDocument {
    private final String json;

    /** Most plans are looked at only when their pipeline starts or is edited. */
    private volatile SoftReference<Parsed> parsed = new SoftReference<>(null);

    private record Parsed(ClassLoader classes, Plan plan) {}

    /** @param json in Flink's format for compiled plans (FLIP-190) */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PlanDocument(String json) {
        this.json = json;
    }

    @JsonValue
    public String json() {
        return json;
    }

    /** @param classes has those that the plan's types name */
    public Plan plan(ClassLoader classes) {
        Parsed known = parsed.get();
        if (known == null || !known.classes().equals(classes)) {
            known = new Parsed(classes, PlanReader.read(json, classes));
            parsed = new SoftReference<>(known);
        }
        return known.plan();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PlanDocument that && json.equals(that.json);
    }

    @Override
    public int hashCode() {
        return json.hashCode();
    }

    @Override
    public String toString() {
        return json;
    }
}
