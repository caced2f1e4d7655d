package io.millrace.plan;

/** What Millrace's planner notes in the configuration of a sink node. Stored plans contain these keys; Flink ignores them. */
public enum SinkMarker {
    /** The sink is a maintained table for which conditions on the clock are {@linkplain TemporalFilter temporal filters}. */
    TEMPORAL_FILTERS("millrace.temporal-filters"),
    /** The key is not Flink's upsert key, so the table is right only if every row that leaves the result is retracted. */
    NEEDS_RETRACTIONS("millrace.needs-retractions"),
    /** The state was written with a NOT NULL check before the sink, so the graph keeps that operator even if it has no column to check. */
    KEEPS_NULL_CHECK("millrace.keeps-null-check"),

    /** The key is unique after each epoch, and retractions are exact. So the engine folds an epoch's changes in place of keeping all rows. */
    FOLDS_BY_KEY("millrace.folds-by-key"),
    /** Millrace's optimizer has made the plan. It runs as it is, without the corrections that Flink's plans get. */
    FINAL_PLAN("millrace.final-plan");

    private final String key;

    SinkMarker(String key) {
        this.key = key;
    }

    public String key() {
        return key;
    }

    public boolean isOn(PlanNode node) {
        return node instanceof Sink && node.configuration().containsKey(key);
    }
}
