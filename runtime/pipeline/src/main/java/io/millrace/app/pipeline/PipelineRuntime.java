package io.millrace.app.pipeline;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.change.GraphVersion;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.change.TableCopies;
import io.millrace.engine.graph.EventWatermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.StandbyReplica;
import io.millrace.plan.PlanException;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.functions.FunctionFolder;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.ZoneUse;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Everything a script needs to be planned and run: connectors, user jars, the plan cache, dead letters. */
public final class PipelineRuntime implements AutoCloseable {
    /** System property with the folder of the plan cache, for those who have no home. */
    private static final String CACHE_PROPERTY = "millrace.cache";

    private final UserLibraries libraries;
    private final FunctionJars functionJars;
    private final PlannerOptions plannerOptions;
    private final String bootstrapServers;
    private final TableTraits traits;
    private final PipelineStarter starter;

    private PipelineRuntime(UserLibraries libraries, String bootstrapServers, Terminal terminal, boolean isOnline) {
        this.libraries = libraries;
        this.functionJars = new FunctionJars(libraries.jars());
        this.plannerOptions = plannerOptions(libraries).withFiles(new FoundFiles(terminal, isOnline));
        this.bootstrapServers = bootstrapServers;
        DefaultBroker.use(bootstrapServers);
        this.traits = new TableTraits(libraries.classLoader());
        this.starter = new PipelineStarter(
                ConnectorSet.create(libraries.classLoader()), traits, libraries.classLoader(), terminal);
    }

    private static PlannerOptions plannerOptions(UserLibraries libraries) {
        PlannerOptions options = PlannerOptions.defaults().withLibraries(libraries.jars(), libraries.classLoader());
        String cache = System.getProperty(CACHE_PROPERTY);
        return cache == null ? options : options.withCacheDirectory(Path.of(cache));
    }

    /** @param bootstrapServers the log of served tables and dead letters */
    public static PipelineRuntime create(String bootstrapServers, Terminal terminal) {
        Tracing.startIfAsked();
        return new PipelineRuntime(UserLibraries.load(), bootstrapServers, terminal, true);
    }

    /** The same for planning without a connection to any broker. */
    public static PipelineRuntime createOffline(String bootstrapServers, Terminal terminal) {
        return new PipelineRuntime(UserLibraries.load(), bootstrapServers, terminal, false);
    }

    /** Loads Flink's planner for statements one at a time. */
    public SqlSession session() {
        return new SqlSession(plannerOptions);
    }

    /** Finds what is in the user's jars too. */
    public ClassLoader userClasses() {
        return libraries.classLoader();
    }

    /** What scripts are planned with. */
    public PlannerOptions plannerOptions() {
        return plannerOptions;
    }

    /** All connectors, including those in the user's jars. */
    public ConnectorRegistry connectors() {
        return ConnectorSet.registry(libraries.classLoader());
    }

    /** What the connectors say about tables. */
    public TableTraits traits() {
        return traits;
    }

    /** The addresses of the Kafka brokers that a script needs. */
    public Set<String> brokers(PlannedScript script) {
        return PlanBrokers.of(script, traits, bootstrapServers);
    }

    /** Plans a script, or takes its plan from the cache. */
    public PlannedScript plan(Script script) {
        return functionJars.withCode(script, Planner.plan(script, plannerOptions));
    }

    /** Plans SQL that is made from that of a stored version, with the source code that the version has. */
    public PlannedScript replan(PlannedScript version, String sql) {
        return plan(FunctionFolder.of(version).attachTo(Script.of("a stored version", sql)));
    }

    /** Whether two plans compute the same rows by their fingerprints; false if one of them cannot be compiled here. */
    public boolean computeTheSame(PlannedScript stored, PlannedScript fresh) {
        return haveEqualFingerprints(stored, fresh)
                || (stored.revision().isOlder()
                        && withChoicesOf(stored, fresh)
                                .filter(alike -> haveEqualFingerprints(stored, alike))
                                .isPresent());
    }

    /** See {@link EarlierScripts#choicesOf}. */
    private Optional<PlannedScript> withChoicesOf(PlannedScript stored, PlannedScript fresh) {
        Map<String, String> settings = new HashMap<>(EarlierScripts.load().choicesOf(stored, fresh));
        if (settings.isEmpty()) {
            return Optional.empty();
        }
        settings.putAll(plannerOptions.configuration());
        try {
            Script script = FunctionFolder.of(fresh)
                    .attachTo(Script.of("a stored version", InputDeclarations.sqlWithThoseOf(fresh, fresh)));
            return Optional.of(
                    functionJars.withCode(script, Planner.plan(script, plannerOptions.withConfiguration(settings))));
        } catch (SqlError e) {
            return Optional.empty(); // the plan then counts as different
        }
    }

    private boolean haveEqualFingerprints(PlannedScript stored, PlannedScript fresh) {
        StateMapping mapping = compare(stored, fresh, List.of());
        return mapping != null && mapping.computesTheSame();
    }

    public FunctionJars functionJars() {
        return functionJars;
    }

    /** See {@link Planner#checkSyntax}. */
    public void checkSyntax(Script script) {
        Planner.checkSyntax(script, plannerOptions);
    }

    /** See {@link PipelineStarter#check}. */
    public void check(PlannedScript script) {
        starter.check(script);
    }

    public List<NodeCoverage> coverage(PlannedScript script) {
        return starter.coverage(script);
    }

    /** Fails for what runs here, but not in a job on a cluster. */
    public void checkForJob(PlannedScript script) {
        check(script);
        Graph graph = starter.linkInJob(script);
        graph.close();
        EventWatermarks.refuseInJob(graph);
    }

    /** See {@link PipelineStarter#costs}. */
    public List<OperatorCost> costs(PlannedScript script) {
        return starter.costs(script);
    }

    /**
     * Which state of one version the next can take; null unless the next resumes. It is null too if one of them
     * cannot be compiled here, as when a secret that it names is gone.
     */
    public @Nullable StateMapping map(PlannedScript old, PlannedScript next) {
        return map(old, next, List.of());
    }

    /** The same for a version that reads some tables of the old one under other names. */
    public @Nullable StateMapping map(PlannedScript old, PlannedScript next, List<SourceRenaming> renamings) {
        return mayTakeState(old, next) ? compare(old, next, renamings) : null;
    }

    /** The same for the state in a folder; see {@link StateMapping#forStateIn}. */
    public @Nullable StateMapping mapStateIn(Path folder, PlannedScript old, PlannedScript next) {
        StateMapping mapping = map(old, next);
        return mapping == null ? null : mapping.forStateIn(folder);
    }

    /** The same between the graphs that share no table: those of a job, and of the releases that shared none. */
    public @Nullable StateMapping mapUnshared(PlannedScript old, PlannedScript next) {
        return mayTakeState(old, next)
                ? compare(
                        () -> starter.versionInJob(old, changedCalls(old, next)),
                        () -> starter.versionInJob(next, List.of()))
                : null;
    }

    /** Whether a script cannot resume from its state in a folder, because that has {@linkplain TableCopies copies} of tables that it shares. */
    public boolean hasCopiesOfSharedTables(Path folder, PlannedScript script) {
        if (!script.sinks().stream().allMatch(PlannedTable::isServed) || !StateFolder.hasSnapshot(folder)) {
            return false;
        }
        Graph graph = link(script);
        graph.close();
        return TableCopies.areIn(folder, graph);
    }

    private boolean mayTakeState(PlannedScript old, PlannedScript next) {
        return RestartPolicy.of(next, traits).resumes()
                && old.changedFunctions(next).stream().noneMatch(ZoneUse::isZone);
    }

    private @Nullable StateMapping compare(PlannedScript old, PlannedScript next, List<SourceRenaming> renamings) {
        return compare(() -> starter.version(old, renamings, changedCalls(old, next)), () -> starter.version(next));
    }

    private static @Nullable StateMapping compare(
            Supplier<Optional<GraphVersion>> old, Supplier<Optional<GraphVersion>> next) {
        try {
            return old.get()
                    .flatMap(from -> next.get().map(to -> new StateMapping(from, to)))
                    .orElse(null);
        } catch (MillraceException | PlanException e) {
            return null;
        }
    }

    /** A call that was folded into a constant shows in the plan itself. */
    private static List<String> changedCalls(PlannedScript old, PlannedScript next) {
        return old.changedFunctions(next).stream()
                .filter(name ->
                        old.functions().containsValue(name) || old.compiled().mentions('"' + name + '"'))
                .toList();
    }

    /** The graph of a script that has passed {@link #check}, as this process runs it. The caller closes it. */
    public Graph link(PlannedScript script) {
        return starter.link(script);
    }

    Graph link(PlannedScript script, UnaryOperator<Connectors> replacing) {
        return starter.link(script, replacing);
    }

    /** Follows the state that another process keeps in a folder. */
    public StandbyReplica follow(String name, PlannedScript script, Path folder, int workers) throws IOException {
        return starter.follow(name, script, folder, workers);
    }

    /** Starts a pipeline whose dead letters are kept in the log. */
    public RunningPipeline start(String name, PlannedScript script, int workers) {
        return start(name, script, workers, ConnectorSet.deadLetters(bootstrapServers, name));
    }

    /** The same; it goes on where it was when it ran last, and keeps its state for the next time. */
    public RunningPipeline resume(
            String name, PlannedScript script, int workers, PipelineStates states, PipelineStarter.Place place) {
        return starter.start(name, script, workers, ConnectorSet.deadLetters(bootstrapServers, name), states, place);
    }

    /** @param deadLetters takes what could not be read or written; closed with the pipeline */
    public RunningPipeline resume(
            String name, PlannedScript script, int workers, DeadLetters deadLetters, PipelineStates states) {
        return starter.start(name, script, workers, deadLetters, states, PipelineStarter.Place.ALONE);
    }

    /** @param deadLetters takes what could not be read or written; closed with the pipeline */
    public RunningPipeline start(String name, PlannedScript script, int workers, DeadLetters deadLetters) {
        return starter.start(name, script, workers, deadLetters, null, PipelineStarter.Place.ALONE);
    }

    /**
     * Counts the dead letters of a pipeline and keeps them in Kafka, if the pipeline has to do with Kafka at all.
     *
     * @param isLogGiven whether somebody has said where the log is, which then keeps them in any case
     */
    public DeadLetterReport deadLetters(String name, PlannedScript script, boolean isLogGiven) {
        Set<String> brokers = brokers(script);
        if (isLogGiven || brokers.contains(bootstrapServers)) {
            return new DeadLetterReport(ConnectorSet.deadLetters(bootstrapServers, name));
        }
        return new DeadLetterReport(
                brokers.isEmpty()
                        ? null
                        : ConnectorSet.deadLetters(brokers.iterator().next(), name));
    }

    @Override
    public void close() {
        functionJars.close();
        libraries.close();
    }
}
