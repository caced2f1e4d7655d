package io.millrace.app.pipeline;

import io.millrace.base.PrivateFolder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateMirror;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.StandbyReplica;
import io.millrace.engine.run.StateSettings;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable state of all pipelines, each in a {@link PipelineFolder}. Thread-safe.
 *
 * <p>{@link StateTransitions} takes a pipeline from one version to the next. The state of the version before stays until there is a third.
 */
public final class PipelineStates {
    private static final Logger LOG = LoggerFactory.getLogger(PipelineStates.class);
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(10);

    private final Path root;
    private final Addresses addresses;
    private final boolean isSynced;
    private final VersionIds ids;
    /** By pipeline; shared with views. */
    private final Map<String, PipelineFolder> folders;
    /** By pipeline, what counts in place of the versions in its manifest; see {@link #viewWith}. */
    private final Map<String, PipelineVersions> assumed = new HashMap<>();

    private volatile StateMirror mirror = StateMirror.NONE;
    private volatile BiPredicate<PlannedScript, PlannedScript> comparison = PlannedScript::runsLike;

    /** The ids of stored and fresh plans that compute the same. A start asks dozens of times, and each comparison compiles both. */
    private final Set<List<String>> equalPlans = ConcurrentHashMap.newKeySet();
    /** By state folder, those that no pipeline has taken yet. */
    private final Map<Path, StandbyReplica> replicas = new ConcurrentHashMap<>();

    public PipelineStates(Path root, String bootstrapServers) {
        this(root, new Addresses(bootstrapServers, SchemaRegistry.STANDARD_URL), false);
    }

    /**
     * @param root the folder with a folder for every pipeline
     * @param addresses where the log and the schema registry are now
     * @param isSynced whether a power failure may take nothing of it
     */
    public PipelineStates(Path root, Addresses addresses, boolean isSynced) {
        this(root, addresses, isSynced, new VersionIds(addresses), new ConcurrentHashMap<>());
    }

    private PipelineStates(
            Path root, Addresses addresses, boolean isSynced, VersionIds ids, Map<String, PipelineFolder> folders) {
        this.ids = ids;
        this.folders = folders;
        this.root = root;
        this.addresses = addresses;
        this.isSynced = isSynced;
    }

    /** Has the pipelines that start from now on deliver only what the mirror has recorded. */
    public void mirrorTo(StateMirror newMirror) {
        mirror = newMirror;
    }

    /** @param computeTheSame judges a plan of an older planner beside today's; without it, their texts must be equal */
    public void comparePlansWith(BiPredicate<PlannedScript, PlannedScript> computeTheSame) {
        comparison = computeTheSame;
    }

    /** The same states as if a pipeline had these versions. Its versions cannot be changed through it. */
    PipelineStates viewWith(String pipeline, PipelineVersions versions) {
        PipelineStates view = new PipelineStates(root, addresses, isSynced, ids, folders);
        view.assumed.put(pipeline, versions);
        view.comparison = comparison;
        return view;
    }

    /** The folder with a folder for every pipeline. */
    public Path root() {
        return root;
    }

    /** Finishes what a crash has interrupted. Only the process that runs the pipelines may call this, before it starts them. */
    public void recover() {
        for (String pipeline : pipelines()) {
            try {

                new MovedTables(this, pipeline).recover();
            } catch (MillraceException e) {
                LOG.debug("The folder of {} cannot be used, which its own start reports.", pipeline, e);
            }
        }
    }

    /** Makes several changes to the stored state of a pipeline valid in one durable step; see {@link PipelineFolder#change}. */
    public void atomically(String pipeline, Runnable changes) {
        of(pipeline).change(changes::run);
    }

    PipelineFolder of(String pipeline) {
        return folders.computeIfAbsent(pipeline, name -> new PipelineFolder(root.resolve(name)));
    }

    /** Null if the pipeline's state has never been compared with its sinks. */
    public @Nullable KnownLineages knownLineages(String pipeline) {
        return of(pipeline).manifest().lineages();
    }

    public void setKnownLineages(String pipeline, KnownLineages known) {
        of(pipeline).update(manifest -> manifest.withLineages(known));
    }

    /** The state folders of a pipeline that exist, whether or not they are valid. */
    public List<Path> stateFolders(String pipeline) throws IOException {
        Path folder = root.resolve(pipeline);
        return PipelineFolder.stateFolderNames(folder).stream()
                .map(folder::resolve)
                .toList();
    }

    /** See {@link EarlierScripts#withStartOffsets}. */
    PlanDocument withStartOffsets(String pipeline, PlanDocument plan) {
        boolean hasSnapshot =
                folderOf(pipeline).filter(StateFolder::hasSnapshot).isPresent();
        return EarlierScripts.load().withStartOffsets(plan, root.resolve(pipeline), hasSnapshot);
    }

    /** Where served tables keep their files: beside the states, because both belong to the same log. */
    public Path tableFolder() {
        return root.resolveSibling("tables");
    }

    /** Whether both are the same states, computed from the same log. */
    public boolean isSame(PipelineStates other) {
        return root.equals(other.root) && addresses.equals(other.addresses);
    }

    /** The state folder of the version that runs, here or in another process. */
    public Optional<Path> folderOf(String pipeline) {
        PipelineManifest manifest = of(pipeline).manifest();
        String id = assumed.getOrDefault(pipeline, manifest.versions()).current();
        return id.isEmpty() ? Optional.empty() : Optional.of(of(pipeline).stateFolder(manifest, id));
    }

    /** What the state in such a folder is computed by; null if that is not known. */
    public @Nullable PlannedScript scriptOf(String pipeline, Path folder) {
        return runnable(
                pipeline, PipelineManifest.versionOf(folder.getFileName().toString()));
    }

    /** The next pipeline that opens this folder goes on with what the replica has. */
    public void offer(Path folder, StandbyReplica replica) {
        replicas.put(folder, replica);
    }

    /** Lets go of the replicas that no pipeline has taken. */
    public void withdrawOffers() {
        for (Path folder : List.copyOf(replicas.keySet())) {
            Optional.ofNullable(replicas.remove(folder)).ifPresent(StandbyReplica::close);
        }
    }

    /**
     * The version that a script stands for. That is the stored plan of the same SQL, however this release would plan it, unless that
     * {@linkplain #isOutdated is outdated}: then the script is a new version, as after an edit.
     */
    public PlannedScript withStoredPlan(String pipeline, PlannedScript script) {
        return withStoredPlan(pipeline, script, stored -> !isOutdated(pipeline, stored, script));
    }

    /**
     * Whether a stored plan may give wrong rows: an older planner has made it, it computes something else than today's plan, and the user has
     * not {@linkplain #accept accepted} it.
     *
     * @param fresh this release's plan of the same SQL
     */
    public boolean isOutdated(String pipeline, PlannedScript stored, PlannedScript fresh) {
        if (!stored.revision().isOlder() || computeTheSame(stored, fresh)) {
            return false;
        }
        List<String> both = List.of(id(stored), id(fresh));
        if (equalPlans.contains(both) || AcceptedPlan.holds(stateFolder(pipeline, id(stored)), id(fresh))) {
            return false;
        } else if (comparison.test(stored, fresh)) {
            equalPlans.add(both);
            return false;
        }
        return true;
    }

    /** Records the user's decision that an outdated plan is right, and stays in place of the fresh one. */
    public void accept(String pipeline, PlannedScript stored, PlannedScript fresh) {
        AcceptedPlan.write(stateFolder(pipeline, id(stored)), id(fresh));
    }

    /** As {@link #withStoredPlan} with an outdated plan too, where no new version can be built beside it. */
    public PlannedScript withAnyStoredPlan(String pipeline, PlannedScript script) {
        return withStoredPlan(pipeline, script, stored -> true);
    }

    private PlannedScript withStoredPlan(String pipeline, PlannedScript script, Predicate<PlannedScript> isUsable) {
        PipelineVersions known = versions(pipeline);
        if (known.all().contains(id(script))) {
            return script;
        }
        // A reset leaves the plan of the previous version, but no state that needs it.
        return known.all().stream()
                .filter(id -> !id.equals(known.before())
                        || id.equals(known.undone())
                        || StateFolder.hasSnapshot(stateFolder(pipeline, id)))
                .flatMap(id -> kept(pipeline, id).stream())
                .filter(kept -> kept.isFor(script) && isUsable.test(kept.script()))
                .map(kept -> kept.in(script))
                .findFirst()
                .orElse(script);
    }

    private Optional<StoredPlan> kept(String pipeline, String id) {
        Path folder = stateFolder(pipeline, id);
        Optional<StoredPlan> plan;
        try {
            plan = of(pipeline).plans().load(folder, addresses);
        } catch (NoSuchFileException e) {
            plan = Optional.empty();
        } catch (IOException e) {
            throw failure(folder, e);
        }
        // Another thread or process may have given the version a new folder meanwhile.
        return plan.isPresent() || folder.equals(stateFolder(pipeline, id)) ? plan : kept(pipeline, id);
    }

    /**
     * What is to run for an SQL file.
     *
     * @param now the version that ran last and goes on until {@code wanted} has caught up; null if that is the same, or not known
     * @param isUndone whether {@code wanted} is not what is in the file, since that was rolled back
     */
    public record Versions(@Nullable PlannedScript now, PlannedScript wanted, boolean isUndone) {}

    /** @param ofFile what is in the SQL file */
    public Versions choose(String pipeline, PlannedScript ofFile) {
        PipelineVersions known = versions(pipeline);
        PlannedScript newest = withStoredPlan(pipeline, ofFile);
        String id = rollbacks(pipeline).idInFile(known, newest);
        update(pipeline, versions -> versions.saved(id));
        String wanted = known.wanted(id);
        PlannedScript script = wanted.equals(id) ? newest : runnable(pipeline, wanted);
        if (script == null) {
            return new Versions(null, newest, false);
        }
        return new Versions(
                known.current().isEmpty() || wanted.equals(known.current())
                        ? null
                        : runnable(pipeline, known.current()),
                script,
                !wanted.equals(id));
    }

    @Nullable
    PlannedScript runnable(String pipeline, String id) {
        return kept(pipeline, id)
                .filter(StoredPlan::isWhole)
                .map(StoredPlan::script)
                .orElse(null);
    }

    /**
     * Has the version before run from now on, or what is in the file if that was rolled back; {@link #choose} says which.
     *
     * @throws MillraceException if there is none
     */
    public void rollBack(String pipeline, PlannedScript ofFile) {
        requireWritable();
        rollbacks(pipeline).change(ofFile, (versions, id) -> versions.rolledBack(pipeline, id));
    }

    /** Takes note of what is in a file now. A rollback must learn of the edits that change no plan, or it would end with the next change. */
    public void planned(String pipeline, PlannedScript ofFile) {
        requireWritable();
        rollbacks(pipeline).follow(ofFile);
    }

    /**
     * A version that has run.
     *
     * @param sinceMillis when it was first started
     */
    public record Version(String id, long sinceMillis, boolean isCurrent, PlannedScript script) {}

    /** The newest first. */
    public List<Version> history(String pipeline) {
        PipelineVersions known = versions(pipeline);
        List<Version> history = new ArrayList<>();
        for (String id : known.history()) {
            PlannedScript script = runnable(pipeline, id);
            if (script != null) {
                long millis = stateFolder(pipeline, id)
                        .resolve(StoredPlan.FILE)
                        .toFile()
                        .lastModified();
                history.add(new Version(id, millis, id.equals(known.current()), script));
            }
        }
        return history;
    }

    /**
     * Has a version of the {@link #history} run from now on.
     *
     * @param version its id, or the beginning of it
     * @throws MillraceException unless that names exactly one
     */
    public void rollBackTo(String pipeline, PlannedScript ofFile, String version) {
        List<String> matching = history(pipeline).stream()
                .map(Version::id)
                .filter(id -> id.startsWith(version))
                .toList();
        if (matching.size() != 1) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    pipeline + " has " + (matching.isEmpty() ? "no version" : "several versions") + " '" + version
                            + "'",
                    "'millrace history " + pipeline + "' lists its versions.",
                    null);
        }
        requireWritable();
        rollbacks(pipeline).change(ofFile, (versions, id) -> versions.rolledBackTo(matching.get(0), id));
    }

    /** The SQL file is gone, so no version is current. The state of the last one stays for whichever pipeline writes its tables next. */
    public void end(String pipeline) {
        update(pipeline, PipelineVersions::ended);
    }

    /** A version has taken over from the one that ran until now. */
    public void tookOver(String pipeline, PlannedScript script) {
        update(pipeline, versions -> versions.running(id(script)));
    }

    /** Whether there is state of a pipeline, and of one that computed the same. */
    public boolean has(String pipeline, PlannedScript script) {
        return versions(pipeline).current().equals(id(withStoredPlan(pipeline, script)));
    }

    /** Whether two scripts are the same version of a pipeline. */
    public boolean computeTheSame(PlannedScript one, PlannedScript other) {
        return id(one).equals(id(other));
    }

    /** Whether there is state of a pipeline, and of one that computed something else. */
    public boolean hasOther(String pipeline, PlannedScript script) {
        return !versions(pipeline).current().isEmpty() && !has(pipeline, script);
    }

    /** Whether the version that ran last has state from which it would resume. */
    public boolean hasResumableState(String pipeline, PlannedScript current, TableTraits traits) {
        return RestartPolicy.of(current, traits).resumes()
                && folderOf(pipeline).filter(StateFolder::hasSnapshot).isPresent();
    }

    /** Whether it is known which input the version that ran last includes: from its state, or from what is left when that has expired. */
    public boolean hasProgress(String pipeline, PlannedScript current, TableTraits traits) {
        return hasResumableState(pipeline, current, traits)
                || (RestartPolicy.of(current, traits).resumes()
                        && folderOf(pipeline).filter(StoredProgress::isSummary).isPresent());
    }

    /** Whether a version that is not the current one has state of its own: it ran earlier, or has begun to catch up. */
    public boolean hasOwnState(String pipeline, PlannedScript script) {
        Path folder = stateFolder(pipeline, id(script));
        return versions(pipeline).all().contains(id(script))
                && StateFolder.hasSnapshot(folder)
                && !isSuperseded(pipeline, folder);
    }

    /** Whether a version is what the file had when it was rolled back. */
    public boolean isUndone(String pipeline, PlannedScript script) {
        return rollbacks(pipeline).holding(versions(pipeline), script) != null;
    }

    private Rollbacks rollbacks(String pipeline) {
        return new Rollbacks(this, pipeline);
    }

    /** Whether a file was rolled back, and views or sources that it takes from other files have changed since. */
    public boolean isUndoneWithOtherDefinitions(String pipeline, PlannedScript ofFile) {
        Rollback rollback = rollbacks(pipeline).followed(ofFile);
        return rollback != null && rollback.hasOtherDefinitions();
    }

    /** The version that is to run while the file has this script: the script itself, unless it was rolled back. */
    public PlannedScript afterRollback(String pipeline, PlannedScript ofFile) {
        try {
            PipelineVersions known = versions(pipeline);
            if (known.undone().isEmpty()) {
                return ofFile;
            }
            String id = rollbacks(pipeline).idInFile(known, withStoredPlan(pipeline, ofFile));
            String wanted = known.wanted(id);
            return wanted.equals(id) ? ofFile : Objects.requireNonNullElse(runnable(pipeline, wanted), ofFile);
        } catch (MillraceException e) {
            return ofFile; // the start reports damaged state, and a reset must still be possible
        }
    }

    /** Whether a version has been chosen to follow the current one. */
    public boolean isNext(String pipeline, PlannedScript script) {
        return versions(pipeline).next().equals(id(script));
    }

    /** Whether the current version has continued from this state, so that the sinks are ahead of it. */
    private boolean isSuperseded(String pipeline, Path folder) {
        return folderOf(pipeline)
                .filter(current -> !current.equals(folder) && StateFolder.haveSameLineage(current, folder))
                .isPresent();
    }

    /**
     * Takes the state of a pipeline, or makes room for it; null where each start reads all again and gives the same.
     *
     * @param isBeside whether the version that ran last still runs
     */
    @Nullable
    StateSettings open(String pipeline, PlannedScript script, RestartPolicy policy, boolean isBeside) {
        if (!policy.resumes() && !policy.writesVersionedTables()) {
            if (!isBeside) {
                runsWithoutState(pipeline, script);
            }
            return null;
        }
        of(pipeline).change(() -> prepareStart(pipeline, script, policy, isBeside));
        Path folder = stateFolder(pipeline, id(script));
        StateFolder state = open(folder, pipeline);
        try {
            savePlan(folder, script);
        } catch (IOException e) {
            state.close();
            throw failure(folder, e);
        }
        Duration interval = Configuration.fromMap(script.configuration())
                .getOptional(CheckpointingOptions.CHECKPOINTING_INTERVAL)
                .orElse(SNAPSHOT_INTERVAL);
        state.mirrorTo(mirror);
        StateSettings settings = new StateSettings(state, interval.toMillis()).withReplica(replicas.remove(folder));
        settings = isBeside ? settings.besideAnother() : settings;
        return isSynced ? settings.withSync() : settings;
    }

    private void prepareStart(String pipeline, PlannedScript script, RestartPolicy policy, boolean isBeside)
            throws IOException {
        String id = id(script);
        PipelineVersions known = versions(pipeline);
        Path old = stateFolder(pipeline, id);
        if (!policy.resumes()
                || !Files.isDirectory(old)
                || StoredProgress.isSummary(old)
                || isSuperseded(pipeline, old)) {
            of(pipeline).replaceState(id, target -> savePlan(target, script));
        }
        Path folder = stateFolder(pipeline, id);
        List<Transition.Skip> skips = skips(pipeline);
        if (!skips.isEmpty() && !id.equals(known.current()) && !StateFolder.hasSnapshot(folder)) {
            Transition.NONE.withSkips(skips).write(StateFiles.of(folder));
        }
        begin(pipeline, isBeside ? known.following(id) : known.running(id));
    }

    /** If the manifest went on naming an earlier version, that one would run again when an edit waits or the process restarts. */
    private void runsWithoutState(String pipeline, PlannedScript script) {
        if (!versions(pipeline).history().isEmpty()) {
            of(pipeline).change(() -> beginWithPlan(pipeline, script));
        }
    }

    private void beginWithPlan(String pipeline, PlannedScript script) throws IOException {
        String id = id(script);
        if (Files.isDirectory(stateFolder(pipeline, id))) {
            savePlan(stateFolder(pipeline, id), script);
        } else {
            of(pipeline).replaceState(id, target -> savePlan(target, script));
        }
        begin(pipeline, versions(pipeline).running(id));
    }

    /** The events that the current version leaves out. Every later version does so, too. */
    public List<Transition.Skip> skips(String pipeline) {
        Path folder = folderOf(pipeline).filter(Files::isDirectory).orElse(null);
        try {
            return folder == null
                    ? List.of()
                    : Transition.read(StateFiles.of(folder)).skips();
        } catch (IOException e) {
            throw failure(Objects.requireNonNull(folder), e);
        }
    }

    /** The folder of a version; a path that does not exist if it has none. */
    Path stateFolder(String pipeline, String id) {
        return of(pipeline).stateFolder(id);
    }

    /** The folder that a version has now, given one that it had earlier. */
    Path latest(Path stateFolder) {
        return stateFolder(
                String.valueOf(Objects.requireNonNull(stateFolder.getParent()).getFileName()),
                PipelineManifest.versionOf(String.valueOf(stateFolder.getFileName())));
    }

    /** Something else in the folder of a pipeline. */
    Path folder(String pipeline, String name) {
        return root.resolve(pipeline).resolve(name);
    }

    public Addresses addresses() {
        return addresses;
    }

    void savePlan(Path folder, PlannedScript script) throws IOException {
        PrivateFolder.create(root);
        StoredPlan.save(folder, script, addresses);
    }

    static StateFolder open(Path folder, String pipeline) {
        try {
            return StateFolder.open(folder, pipeline);
        } catch (MillraceException e) {
            throw UnusableStateException.of(e);
        }
    }

    /** The names of the pipelines that have run here. */
    public List<String> pipelines() {
        try {
            return PipelineFolder.subfolders(root);
        } catch (IOException e) {
            throw failure(root, e);
        }
    }

    /** Fills a new state folder, and syncs the files that it writes. */
    @FunctionalInterface
    public interface StateWriter {
        /** @param target does not exist yet */
        void writeTo(Path target) throws IOException;
    }

    /** Makes a state that was computed elsewhere the current one of a pipeline, which must not run. */
    public void install(String pipeline, PlannedScript script, String lineage, StateWriter state) {
        String id = id(script);
        of(pipeline).change(() -> {
            of(pipeline).replaceState(id, target -> {
                state.writeTo(target);
                savePlan(target, script);
            });
            begin(pipeline, versions(pipeline).running(id));
            KnownLineages known = Objects.requireNonNullElse(knownLineages(pipeline), KnownLineages.ANY);
            Set<String> lineages = new HashSet<>(known.lineages());
            lineages.add(lineage);
            setKnownLineages(pipeline, new KnownLineages(lineages, known.acceptsAny(), known.stamps()));
        });
    }

    /** Forgets all state of a pipeline, which must not run. */
    public void delete(String pipeline) {
        of(pipeline).delete();
    }

    /** The same for state that is outdated, so that the server does not take it for lost. */
    public void forget(String pipeline) {
        delete(pipeline);
        setKnownLineages(pipeline, KnownLineages.ANY);
    }

    void begin(String pipeline, PipelineVersions versions) {
        requireWritable();
        of(pipeline).begin(versions);
    }

    PipelineVersions versions(String pipeline) {
        PipelineVersions versions = assumed.get(pipeline);
        return versions != null ? versions : of(pipeline).manifest().versions();
    }

    private void update(String pipeline, UnaryOperator<PipelineVersions> change) {
        requireWritable();
        of(pipeline).update(manifest -> manifest.withVersions(change.apply(manifest.versions())));
    }

    private void requireWritable() {
        if (!assumed.isEmpty()) {
            throw new IllegalStateException("A view of the states is read-only");
        }
    }

    static MillraceException failure(Path path, IOException cause) {
        return new MillraceException(
                        ErrorCode.IO,
                        "the folder for the state of pipelines cannot be used: " + cause,
                        "Check its permissions and the free disk space.",
                        cause)
                .with("path", path);
    }

    /** The same for scripts that compute the same: comments, and where the log listens, do not matter. */
    public String id(PlannedScript script) {
        return ids.of(script);
    }
}
