package io.millrace.bench.nexmark;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The queries of the benchmark, and what two engines' results of them have to have in common. */
public enum NexmarkQuery {
    Q0("pass through"),
    Q1("currency conversion"),
    Q2("selection"),
    Q3("local item suggestion"),
    Q4("average price for a category"),
    Q5("hot items"),
    Q6("average selling price by seller"),
    Q7("highest bid"),
    Q8("monitor new users"),
    Q9("winning bids"),
    Q10("log to file system"),
    Q11("user sessions"),
    Q12("processing time windows"),
    Q13("bounded side input join"),
    Q14("calculation"),
    Q15("bidding statistics report"),
    Q16("channel statistics report"),
    Q17("auction statistics report"),
    Q18("find last bid"),
    Q19("auction top-10 price"),
    Q20("expand bid with auction"),
    Q21("add channel id"),
    Q22("get URL directories");

    /** What can be compared of a result. */
    public enum Result {
        /** The table: its rows are a function of the events. */
        TABLE,
        /** The files that were written. */
        FILES,
        /** Nothing: it depends on when events are processed. */
        DEPENDS_ON_CLOCK
    }

    private static final String FOLDER = "/nexmark/";

    private static final String EVENTS = """
            'connector' = 'kafka',
              'format' = 'json',
            """;
    private static final String UPSERTS = """
            'connector' = 'upsert-kafka',
              'key.format' = 'json',
              'value.format' = 'json',
            """;

    private final String title;

    NexmarkQuery(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** {@code q0}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The table it writes. */
    public String sink() {
        return "nexmark_" + id();
    }

    public Result result() {
        return switch (this) {
            case Q10 -> Result.FILES;
            case Q12 -> Result.DEPENDS_ON_CLOCK;
            default -> Result.TABLE;
        };
    }

    /** Whether Flink's planner takes it; q6 has an OVER aggregate over updates, which Flink refuses. */
    public boolean isPlannable() {
        return this != Q6;
    }

    /** @throws MillraceException with the nearest name if there is none of this name */
    public static NexmarkQuery of(String id) {
        for (NexmarkQuery query : values()) {
            if (query.id().equalsIgnoreCase(id)) {
                return query;
            }
        }
        List<String> ids = Arrays.stream(values()).map(NexmarkQuery::id).toList();
        String hint = NearestName.of(id, ids)
                .map(name -> "Did you mean " + name + "?")
                .orElse("Queries are q0 to q22.");
        throw new MillraceException(ErrorCode.USAGE, "There is no query " + id, hint, null);
    }

    /** The columns that tell the rows of a result that changes apart; empty where rows are only added. */
    private String key() {
        return switch (this) {
            case Q4, Q9 -> "id";
            case Q15 -> "`day`";
            case Q16 -> "channel, `day`";
            case Q17 -> "auction, `day`";
            case Q18 -> "bidder, auction";
            case Q19 -> "auction, rank_number";
            default -> "";
        };
    }

    /** Whether an event in its topic replaces the one before with the same key. */
    public boolean changesRows() {
        return !key().isEmpty();
    }

    /**
     * The query as a script: the table of events, the views over it, the query itself.
     *
     * @param source where events come from
     * @param topic where results go, in transactions; null: they are only counted and summed up
     * @param given the values that the files leave open
     */
    public Script script(EventInput source, @Nullable String topic, Map<String, String> given) {
        return script(file(source == EventInput.KAFKA ? "events-kafka.sql" : "events-memory.sql"), topic, given);
    }

    /** The same over a topic that is read without an end. */
    public Script unboundedScript(@Nullable String topic, Map<String, String> given) {
        SqlFile bounded = file("events-kafka.sql");
        return script(
                new SqlFile(bounded.name(), bounded.text().replace("'latest-offset'", "'unbounded'")), topic, given);
    }

    private Script script(SqlFile events, @Nullable String topic, Map<String, String> given) {
        Map<String, String> variables = new HashMap<>(given);
        boolean needsKey = topic != null && changesRows();
        variables.put("KEY", needsKey ? ",\n  PRIMARY KEY (" + key() + ") NOT ENFORCED" : "");
        variables.put(
                "SINK",
                topic == null
                        ? "'connector' = 'checksum'"
                        : (needsKey ? UPSERTS : EVENTS) + """
                                  'sink.delivery-guarantee' = 'exactly-once',
                                  'sink.transactional-id-prefix' = '%s',
                                  'topic' = '%s',
                                  'properties.bootstrap.servers' = '%s'""".formatted(topic, topic, given.get("BOOTSTRAP_SERVERS")));
        return Script.read(List.of(events, file("views.sql"), file(id() + ".sql")), variables);
    }

    private static SqlFile file(String name) {
        try (InputStream resource = NexmarkQuery.class.getResourceAsStream(FOLDER + name)) {
            if (resource == null) {
                throw new IllegalStateException("no resource " + FOLDER + name);
            }
            return new SqlFile(name, new String(resource.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
