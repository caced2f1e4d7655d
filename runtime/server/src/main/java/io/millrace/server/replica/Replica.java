package io.millrace.server.replica;

import io.millrace.base.ProcessGauges;
import io.millrace.base.privileges.Privileges;
import io.millrace.kafka.KafkaClients;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.serve.log.TableCatalog;
import io.millrace.serve.table.ColumnTypes;
import io.millrace.serve.table.ServedTables;
import io.millrace.server.image.ImageLog;
import io.millrace.server.image.ReadSchema;
import io.millrace.sql.policy.SqlPolicies;
import io.millrace.sql.table.ProjectRelations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the tables, definitions and warnings of {@code millrace serve} as the leaders on its broker publish them. */
public final class Replica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);
    private static final long POLL_MILLIS = 50;

    private static final Duration RIGHTS_INTERVAL = Duration.ofSeconds(3);

    private final ServedTables served;
    private final RefusedTopics refusedTopics;
    private final TableCatalog catalog;

    private final Leaders leaders;
    private final ViewEngine engine;
    private final PublishedRelations relations;
    private final ProcessGauges.Registration gauges;
    private @Nullable List<ReadSchema> schemas;
    private long rightsCheckedNanos = System.nanoTime();

    public Replica(String bootstrapServers, ServedTables served, TableCatalog catalog) {
        this.served = served;
        this.catalog = catalog;

        this.engine = new ViewEngine(bootstrapServers);
        this.relations = new PublishedRelations(served, engine);
        this.leaders = new Leaders(KafkaClients.of(bootstrapServers, "millrace-replica"));
        this.refusedTopics = new RefusedTopics(KafkaClients.of(bootstrapServers, "millrace-replica"));
        catalog.leaveOut(refusedTopics::among);
        this.gauges = ProcessGauges.register(this::gauges);
        served.setReadPoints(new ReplicaReads(served, leaders, catalog.projects()));
    }

    /** Reads what has been published, and waits a few seconds for heartbeats, so that the first reads do not warn without cause. */
    public void load() throws InterruptedException, ExecutionException {
        catalog.current().get();
        while (!leaders.hasLoaded()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        update();
        long deadline = System.nanoTime() + 2 * ImageLog.HEARTBEAT_INTERVAL.toNanos();
        while (problem() != null && System.nanoTime() - deadline < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        update();
    }

    /** Applies the tables and definitions that have arrived. For one thread. */
    public void update() {
        catalog.apply();
        List<ReadSchema> newest = projects().stream()
                .flatMap(project -> Stream.ofNullable(leaders.of(project).schema()))
                .toList();
        if (System.nanoTime() - rightsCheckedNanos > RIGHTS_INTERVAL.toNanos()) {
            catalog.checkRights();
            rightsCheckedNanos = System.nanoTime();
        }
        if (!newest.equals(schemas) || newest.size() < projects().size()) {
            catalog.enforce(
                    newest.size() < projects().size()
                            ? null
                            : newest.stream()
                                    .map(ReadSchema::privileges)
                                    .reduce(Privileges::union)
                                    .orElse(Privileges.CLOSED));
        }
        if (!newest.equals(schemas)) {
            try {
                apply(ReadSchema.union(newest));
            } catch (RuntimeException e) {
                LOG.warn(
                        "Only tables are served, because the definitions in topic {} are not valid.",
                        ImageLog.IMAGES,
                        e);
                apply(ReadSchema.EMPTY);
            }
        }
        schemas = newest;
        relations.followTables();
    }

    private void apply(ReadSchema schema) {
        relations.setSchema(schema);
        ReadDefinitions definitions = relations.definitions();
        served.setPolicyEvaluator(new SqlPolicies(served, () -> definitions));
        UserTypes types = relations.definitions().types();
        served.setTypes(new ColumnTypes(types::labels, types.collations()::findOrDefault));

        served.setCreatedIndexes(served.createdIndexes()); // their expressions may use the new functions
    }

    /** Those with a table here. The image of any other is a leftover. */
    private Set<String> projects() {
        return new TreeSet<>(catalog.projects().values());
    }

    /** Names the tables that its login may not read; null if there are none. Thread-safe. */
    public @Nullable String refusal() {
        return catalog.refused().isEmpty()
                ? null
                : "The login of this replica may not read " + String.join(", ", catalog.refused())
                        + ", which it does not serve. Give it the role replica, or the right to read their topics.";
    }

    public ProjectRelations relations() {
        return relations;
    }

    /** Why it is not known whether the tables are current; null if it is. Thread-safe. */
    public @Nullable String problem() {
        String unreadable = leaders.problem();
        return projects().stream()
                .filter(project -> leaders.of(project).isSilent())
                .findFirst()
                .map(project -> "The leader of project " + project + " has sent no heartbeat for "
                        + leaders.of(project).silence().toSeconds() + " seconds, so its tables may be stale. "
                        + (unreadable == null
                                ? "Check that 'millrace up' runs, and see its log."
                                : "Topic " + ImageLog.IMAGES + " cannot be read: " + unreadable))
                .orElse(null);
    }

    private List<ProcessGauges.Gauge> gauges() {
        List<ProcessGauges.Gauge> all = new ArrayList<>();
        for (String project : projects()) {
            LeaderState leader = leaders.of(project);
            ImageLog.Heartbeat heartbeat = leader.heartbeat();
            Map<String, String> tags = Map.of("project", project);
            all.add(new ProcessGauges.Gauge(
                    "millrace.replica.leader.silence.seconds",
                    "Time since the replica received a heartbeat of the project's leader",
                    tags,
                    leader.silence().toSeconds()));
            if (heartbeat != null) {
                all.add(new ProcessGauges.Gauge(
                        "millrace.replica.revision",
                        "The catalog revision of the last heartbeat",
                        tags,
                        heartbeat.revision()));
            }
        }
        return all;
    }

    @Override
    public void close() {
        gauges.close();
        refusedTopics.close();
        leaders.close();
        engine.close();
    }
}
