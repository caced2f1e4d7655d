package io.millrace.app.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.app.pipeline.ScriptGraphs;
import io.millrace.base.Json;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.connect.kafka.TokenAddresses;
import io.millrace.data.BrokerLogins;
import io.millrace.data.Secrets;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Lineage;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.Migration;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.jspecify.annotations.Nullable;

/**
 * What a job computes; it is stored in the job's jar.
 *
 * @param broker the log of served tables, dead letters and the {@link KafkaJobLog}
 * @param login see {@link BrokerLogins#written}
 * @param timeZone that of the machine that has deployed it, for scripts that set none
 * @param pipelines each after those whose tables it reads
 * @param candidates the same for new versions that catch up; see {@link JobPipeline#isCandidate}. In the job, they follow the others
 * @param formers by name within the job, the other version whose state a pipeline begins with
 */
public record JobSpec(
        String name,
        String broker,
        Map<String, String> login,
        String timeZone,
        List<Pipeline> pipelines,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Pipeline> candidates,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, PlannedScript> formers) {
    /** Its name in the jar. */
    public static final String FILE = "millrace/job.json";

    /** @param writers see {@link JobPipeline#writers}; earlier releases have stored none */
    public record Pipeline(String name, PlannedScript script, JobPipeline.Tables tables, int writers) {
        public Pipeline {
            writers = Math.max(1, writers);
        }

        public Pipeline withWriters(int count) {
            return new Pipeline(name, script, tables, count);
        }
    }

    public JobSpec {
        candidates = candidates == null ? List.of() : candidates;
        formers = formers == null ? Map.of() : formers;
    }

    public static JobSpec parse(String json) throws IOException {
        return Json.lenientReader().readValue(json, JobSpec.class);
    }

    /** That of the jar whose classes run. */
    static JobSpec ofThisJob() throws IOException {
        try (InputStream json = JobSpec.class.getResourceAsStream("/" + FILE)) {
            JobSpec spec = parse(new String(
                    Objects.requireNonNull(json, "the jar has no " + FILE).readAllBytes(), StandardCharsets.UTF_8));
            DefaultBroker.useInJob(spec.broker());
            spec.logIn();
            return spec;
        }
    }

    /** Gives this process the job's login at its broker, unless it has one. */
    public void logIn() {
        if (!login.isEmpty() && BrokerLogins.written(broker).isEmpty()) {
            BrokerLogins.add(broker, login);
            TokenAddresses.allow(login.get(TokenAddresses.PROPERTY));
        }
    }

    public JobPlan compile(JobStart start, ClassLoader userClasses) {
        return compile(start, userClasses, false);
    }

    /** For questions about its graphs. */
    public JobPlan compileWithoutState(ClassLoader userClasses) {
        return compile(JobStart.fromScratch("", allNames(), 1), userClasses);
    }

    JobPlan compile(JobStart start, ClassLoader userClasses, boolean isOnCluster) {
        ConnectorRegistry registry = ScriptGraphs.connectors(userClasses);
        Map<String, String> defaults = Map.of(TableConfigOptions.LOCAL_TIME_ZONE.key(), timeZone);
        Function<PlannedScript, Function<Connectors, Graph>> compilers = script -> {
            Map<String, String> placeholders = isOnCluster ? FeedPasswords.placeholders(script, registry) : Map.of();
            return connectors -> Secrets.withPlaceholders(
                    placeholders, () -> ScriptGraphs.link(script, defaults, connectors, userClasses));
        };
        List<JobPipeline> all = new ArrayList<>();
        for (Pipeline each : all()) {
            boolean isCandidate = all.size() >= pipelines.size();
            String nameInJob = isCandidate ? JobPipeline.candidateName(each.name()) : each.name();
            JobStart.Origin origin = start.of(nameInJob);
            Migration migration = origin.migration();
            all.add(new JobPipeline(
                    new Lineage(nameInJob, origin.lineage()),
                    compilers.apply(each.script()),
                    origin.position(),
                    origin.skips(),
                    origin.carried() == null ? all.size() : origin.carried().laneOffset(),
                    each.tables(),
                    () -> ScriptGraphs.deadLetters(broker, each.name(), each.script()),
                    isCandidate,
                    Math.min(each.writers(), start.maxParallelism()),
                    migration == null
                            ? null
                            : new JobPipeline.Former(
                                    compilers.apply(Objects.requireNonNull(formers.get(nameInJob))),
                                    migration.fill())));
        }
        return new JobPlan(all, registry, userClasses);
    }

    public JobSpec with(List<Pipeline> others) {
        return new JobSpec(name, broker, login, timeZone, others, candidates, formers);
    }

    public JobSpec with(List<Pipeline> otherCandidates, Map<String, PlannedScript> otherFormers) {
        return new JobSpec(name, broker, login, timeZone, pipelines, otherCandidates, otherFormers);
    }

    public List<String> pipelineNames() {
        return pipelines.stream().map(Pipeline::name).toList();
    }

    /** Of the served tables that its pipelines write. */
    public Set<String> writtenTopics() {
        return pipelines.stream()
                .flatMap(each -> each.tables().written().values().stream())
                .collect(Collectors.toSet());
    }

    /** With the candidates. */
    public List<Pipeline> all() {
        return Stream.concat(pipelines.stream(), candidates.stream()).toList();
    }

    /** Their names within the job. */
    public List<String> allNames() {
        return Stream.concat(
                        pipelineNames().stream(),
                        candidates.stream().map(each -> JobPipeline.candidateName(each.name())))
                .toList();
    }

    /** A new map, in the order of the pipelines. */
    public Map<String, PlannedScript> scripts() {
        Map<String, PlannedScript> scripts = new LinkedHashMap<>();
        pipelines.forEach(each -> scripts.put(each.name(), each.script()));
        return scripts;
    }

    public boolean hasSameCandidates(JobSpec other) {
        return allNames().equals(other.allNames())
                && IntStream.range(0, candidates.size())
                        .allMatch(index -> candidates
                                .get(index)
                                .script()
                                .sql()
                                .equals(other.candidates.get(index).script().sql()));
    }

    /** The options of Flink that its scripts set; of two values, the later one. */
    public Map<String, String> configuration() {
        Map<String, String> all = new TreeMap<>();
        pipelines.forEach(pipeline -> all.putAll(pipeline.script().configuration()));
        return all;
    }

    /** How many workers the job must be able to have: those that it starts with, or more if a script asks for that. */
    public int maxParallelism(@Nullable Integer parallelism) {
        return maxParallelism(pipelines.stream().map(Pipeline::script).toList(), parallelism);
    }

    public static int maxParallelism(Collection<PlannedScript> scripts, @Nullable Integer parallelism) {
        return scripts.stream()
                .flatMap(script ->
                        Configuration.fromMap(script.configuration())
                                .getOptional(PipelineOptions.MAX_PARALLELISM)
                                .stream())
                .reduce(parallelism == null ? 1 : parallelism, Math::max);
    }

    /** A job that runs publishes a status within this time. */
    public Duration silence() {
        return Collections.max(List.of(checkpointInterval().multipliedBy(3), Duration.ofSeconds(10)));
    }

    /** The shortest one that a script asks for. */
    public Duration checkpointInterval() {
        return pipelines.stream()
                .flatMap(pipeline -> Configuration.fromMap(pipeline.script().configuration())
                        .getOptional(CheckpointingOptions.CHECKPOINTING_INTERVAL)
                        .stream())
                .filter(interval -> !interval.isZero())
                .min(Comparator.naturalOrder())
                .orElse(Duration.ofSeconds(5));
    }
}
