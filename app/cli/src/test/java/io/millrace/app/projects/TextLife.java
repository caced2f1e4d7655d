package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.projects.ProjectText.Kind;
import io.millrace.app.projects.ProjectText.Table;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.server.control.ProjectChanges;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;

/** One project that a user changes step by step, through its files and the HTTP API alone. */
final class TextLife {
    /**
     * A wrong result that is seen so many times in a row, while no pipeline starts or catches up, is a fault. Observations slow down with the
     * server, so this is more patient on a busy machine.
     */
    private static final int PATIENCE = Integer.getInteger("oracle.patience", 100);

    private static final Duration STEP_LIMIT = Duration.ofSeconds(Long.getLong("oracle.stepSeconds", 600));
    private static final Duration PROMPT_ANSWER = Duration.ofSeconds(20);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(600);

    /** The status of pipelines is sampled once a second, so one observation may be from before the step. */
    private static final int AGREEING_OBSERVATIONS = 3;

    /** For release c78e0081, whose project graph has no plain views. */
    private static final boolean ARE_VIEWS_HIDDEN = Boolean.getBoolean("oracle.hiddenViews");

    private static final int MAX_DECISIONS = 8;
    private static final int MAX_DRAWS = 50;

    private final Host host;
    private final Set<Ingredient> kinds;
    private final Random random;
    private final TextSources sources;
    private final TextEdits edits;
    private final TextChecks checks;
    private final List<String> story = new ArrayList<>();
    private Map<String, String> saved = Map.of();

    /** By table id: the pipelines that have written it during this step. */
    private final Map<String, Set<String>> writers = new TreeMap<>();

    /** Restore points before this time may hold the results of other SQL. */
    private long changedMillis;

    /** The server, which lives share. */
    interface Host {
        Server server();

        Path folder();

        LifeOutputs outputs();

        /** Returns when the server has been stopped, the action has run, and the server has been started again. */
        void whileStopped(Action action) throws Exception;

        /** Adds to the statistics of the run. */
        void count(String what);
    }

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    TextLife(Host host, Set<Ingredient> kinds, TextSources sources, Random random) {
        this.host = host;
        this.kinds = kinds;
        this.random = random;
        this.sources = sources;
        this.edits = new TextEdits(sources, random);
        this.checks = new TextChecks(edits.project(), host.outputs());
    }

    void live(int steps) throws Exception {
        List<NewTopic> topics = new ArrayList<>(sources.topics());
        checks.sinks().forEach(sink -> topics.add(new NewTopic(sink, 1, (short) 1)));
        server().admin().createTopics(topics).all().get();
        sources.send(server());
        story.add("begin");
        save(text());
        awaitNoticed(text());
        settle(true);
        endStep();

        List<Ingredient> possible = kinds.stream().filter(Ingredient::isStep).toList();
        int stoppedStep = kinds.contains(Ingredient.STOPPED) ? random.nextInt(3 * steps) : -1;
        for (int step = 0; step < steps; step++) {
            if (kinds.contains(Ingredient.EXPIRY) && random.nextInt(4) == 0) {
                expire();
            }
            for (int draws = 0; draws < MAX_DRAWS; draws++) {
                Ingredient kind = possible.get(random.nextInt(possible.size()));
                if (step(kind, step == stoppedStep)) {
                    host.count(kind.name());
                    break;
                }
            }
        }
        story.add("more events");
        sources.send(server());
        settle(true);
    }

    /** Removes its files. */
    void end() throws IOException {
        for (String path : saved.keySet()) {
            Files.deleteIfExists(host.folder().resolve(path));
        }
    }

    private Server server() {
        return host.server();
    }

    private ProjectText text() {
        return checks.text();
    }

    /** Returns false if the project offers no such step. */
    private boolean step(Ingredient kind, boolean isStopped) throws Exception {
        return switch (kind) {
            case FILE_AWAY -> removeAndRestore(edits.target(text()).file(), isStopped);
            case RESET -> reset(edits.target(text()));
            case REWIND -> rewind(edits.target(text()));
            default -> edit(kind, isStopped);
        };
    }

    /** The restarts take snapshots first: no real retention is so short that it deletes what a recovery replays. */
    private void expire() throws Exception {
        story.add("restart all pipelines");
        for (JsonNode pipeline : pipelines()) {
            order(pipeline.path("name").asText(), "restart");
        }
        settle(true);
        story.add("the events of " + sources.expire(server()) + " up to number " + sources.lastEvent() + " expire");
        host.count(Ingredient.EXPIRY.name());
    }

    private boolean edit(Ingredient kind, boolean isStopped) throws Exception {
        ProjectText before = text();
        TextEdits.Edit edit = edits.edit(kind, before).orElse(null);
        if (edit == null) {
            return false;
        }
        story.add(edit.description() + (edit.isSafe() ? ", which is safe" : ""));
        checks.expect(edit.text());
        List<JsonNode> refused = refusedByPlan(edit.text());
        save(edit.text(), isStopped);
        Set<String> waiting = probe(edit.isSafe());
        assertThat(refused.isEmpty())
                .as("plan has refused %s, and these wait: %s", refused, waiting)
                .isEqualTo(waiting.isEmpty());
        if (!waiting.isEmpty() && TextEdits.leavesRollbacksAlone(edit.text(), before) && random.nextInt(4) > 0) {
            story.add("undo");
            // Of the pipelines that read a plain view, some may have taken the change.
            boolean isOfView = before.tables().stream()
                    .anyMatch(table ->
                            table.kind() == Kind.VIEW && !edit.text().tables().contains(table));
            checks.undo(isOfView ? Set.of() : tablesOf(waiting));
            save(before, false);
            decide(probe(false));
        } else if (!waiting.isEmpty()) {
            decide(waiting);
        } else if (kind == Ingredient.ROLLBACK) {
            endStep();
            rollBack(before);
        }
        endStep();
        return true;
    }

    /** The pipelines that {@code millrace plan} says would wait or fail. */
    private List<JsonNode> refusedByPlan(ProjectText next) throws Exception {
        Path draft = ProjectChanges.drafts(host.folder()).resolve(sources.prefix());
        try {
            for (Map.Entry<String, String> file : next.files().entrySet()) {
                AtomicFile.write(draft.resolve(file.getKey()), file.getValue());
            }
            HttpResponse<String> plan = server().tryPost("/api/plan?draft=" + sources.prefix());
            assertThat(plan.statusCode()).as(plan.body()).isEqualTo(200);
            return own(Json.mapper().readTree(plan.body()).path("pipelines")).stream()
                    .filter(pipeline -> Set.of("decide", "error")
                            .contains(pipeline.path("action").asText()))
                    .toList();
        } finally {
            FileTrees.delete(draft);
        }
    }

    private void rollBack(ProjectText before) throws Exception {
        Table edited = text().tables().stream()
                .filter(table -> !before.tables().contains(table))
                .findFirst()
                .orElseThrow();
        ProjectText back = text().with(edited.rolledBackTo(
                before.find(edited.id()).orElseThrow().query()));
        boolean isSafe = TextEdits.canBeRecomputed(edited, text(), back);
        story.add("roll back " + edited.name() + (isSafe ? ", which is safe" : ""));
        checks.expect(back);
        order(pipelineOf(edited), "rollback");
        awaitEarlierOrders();
        decide(probe(isSafe));
    }

    private boolean removeAndRestore(String file, boolean isStopped) throws Exception {
        if (text().tables().stream().anyMatch(table -> table.file().equals(file) && table.rolledBack() != null)) {
            return false;
        }
        story.add("remove " + file + (isStopped ? " while the server is stopped" : "")
                + ", and restore it, which is safe");
        Action remove = () -> Files.delete(host.folder().resolve(file));
        if (isStopped) {
            host.whileStopped(remove);
        } else {
            remove.run();
        }
        await(
                "the server has noticed that " + file + " is gone",
                () -> statements().stream().noneMatch(statement -> statement.startsWith(file)));
        sources.send(server());
        AtomicFile.write(host.folder().resolve(file), saved.get(file));
        awaitNoticed(text());
        probe(true);
        endStep();
        return true;
    }

    /** To reset a table whose input has expired is a decision to lose that input, so there would be nothing to check. */
    private boolean reset(Table table) throws Exception {
        if (table.kind() == Kind.VIEW) {
            return false;
        }
        String pipeline = pipelineOf(table);
        if (writers.entrySet().stream()
                .anyMatch(writer -> writer.getValue().contains(pipeline)
                        && !text().expiredRoots(writer.getKey()).isEmpty())) {
            return false;
        }
        request(pipeline, "reset");
        return true;
    }

    private boolean rewind(Table table) throws Exception {
        if (table.kind() == Kind.VIEW) {
            return false;
        }
        String pipeline = pipelineOf(table);
        story.add("restart " + pipeline + ", for a restore point");
        order(pipeline, "restart");
        sources.send(server());
        settle(true);
        Optional<Long> point = server().get("/api/pipelines/" + pipeline + "/history")
                .path("points")
                .valueStream()
                .map(each -> each.path("millis").asLong())
                .filter(millis -> millis > changedMillis)
                .min(Long::compare);
        request(pipeline, "rewind?to=" + Instant.ofEpochMilli(point.orElseGet(System::currentTimeMillis)));
        return true;
    }

    /** Gives an order that the server may refuse, or follow after a decision. */
    private void request(String pipeline, String action) throws Exception {
        HttpResponse<String> answer = server().tryPost("/api/pipelines/" + pipeline + "/" + action);
        story.add(action + " " + pipeline + (answer.statusCode() == 200 ? "" : ": " + answer.body()));
        assertThat(answer.statusCode()).as(answer.body()).isLessThan(500);
        if (answer.statusCode() != 200) {
            host.count("refused");
        }
        awaitEarlierOrders();
        decide(probe(false));
        endStep();
    }

    private void order(String pipeline, String action) throws Exception {
        HttpResponse<String> answer = server().tryPost("/api/pipelines/" + pipeline + "/" + action);
        assertThat(answer.statusCode())
                .as("%s %s: %s", action, pipeline, answer.body())
                .isEqualTo(200);
    }

    /** Has waiting pipelines rebuilt, and then those that wait because of that. */
    private void decide(Set<String> first) throws Exception {
        Set<String> waiting = first;
        for (int round = 0; !waiting.isEmpty(); round++) {
            assertThat(round).as("rounds of decisions; %s still wait", waiting).isLessThan(MAX_DECISIONS);
            String pipeline = waiting.iterator().next();
            story.add("rebuild " + pipeline);
            Set<String> rebuilt = new HashSet<>();
            tablesOf(Set.of(pipeline)).forEach(id -> rebuilt.addAll(TextEdits.affected(text(), id)));
            checks.acceptRebuild(rebuilt);
            order(pipeline, "rebuild");
            awaitEarlierOrders();
            waiting = settle(false);
        }
    }

    private void endStep() throws Exception {
        checks.endStep();
        changedMillis = System.currentTimeMillis();
        writers.clear();
        noteWriters();
    }

    private void save(ProjectText text, boolean isStopped) throws Exception {
        if (isStopped) {
            story.add("  while the server is stopped");
            host.whileStopped(() -> save(text));
        } else {
            save(text);
            if (random.nextBoolean()) {
                sources.send(server());
            }
        }
        awaitNoticed(text);
    }

    private void save(ProjectText text) throws IOException {
        Map<String, String> files = text.files();
        for (Map.Entry<String, String> file : files.entrySet()) {
            String before = saved.getOrDefault(file.getKey(), "");
            if (!file.getValue().equals(before)) {
                AtomicFile.write(host.folder().resolve(file.getKey()), file.getValue());
                file.getValue()
                        .lines()
                        .filter(line ->
                                line.contains(" FROM ") && before.lines().noneMatch(line::equals))
                        .forEach(line -> story.add("    " + file.getKey() + ": " + line));
            }
        }
        for (String path : saved.keySet()) {
            if (!files.containsKey(path)) {
                Files.delete(host.folder().resolve(path));
            }
        }
        saved = files;
    }

    /** Many steps change no result, so results cannot show that the server has acted on them. */
    private void awaitNoticed(ProjectText text) throws Exception {
        Set<String> all = new HashSet<>();
        Set<String> used = new HashSet<>();
        for (Table table : text.tables()) {
            String statement = table.file() + ": " + text.statement(table);
            all.add(statement);
            if (text.isUsed(table) && !(ARE_VIEWS_HIDDEN && table.kind() == Kind.VIEW)) {
                used.add(statement);
            }
        }
        await("the server has read the files", () -> {
            Set<String> shown = statements();
            return shown.containsAll(used) && all.containsAll(shown);
        });
        noteWriters();
        awaitEarlierOrders();
    }

    /** A pipeline takes its orders in turn, and one that runs has nothing to do for this one. */
    private void awaitEarlierOrders() throws Exception {
        for (JsonNode pipeline : pipelines()) {
            if (pipeline.path("state").asText().equals("running")) {
                awaitEarlierOrders(pipeline.path("name").asText());
            }
        }
    }

    /** The server also answers when it has given up waiting for the order, as it does while another life keeps the planner busy. */
    private void awaitEarlierOrders(String pipeline) throws Exception {
        Await.until(pipeline + " has taken its orders", STEP_LIMIT, () -> {
            long beganNanos = System.nanoTime();
            var unused = server().tryPost("/api/pipelines/" + pipeline + "/start");
            return System.nanoTime() - beganNanos < PROMPT_ANSWER.toNanos();
        });
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, STEP_LIMIT, () -> {
            TimeUnit.MILLISECONDS.sleep(ASK_INTERVAL.toMillis());
            return condition.call();
        });
    }

    private List<JsonNode> nodes() throws Exception {
        return own(server().get("/api/project?views=true").path("nodes"));
    }

    private List<JsonNode> pipelines() throws Exception {
        return own(server().get("/api/pipelines").path("pipelines"));
    }

    private List<JsonNode> own(JsonNode all) {
        return all.valueStream()
                .filter(each -> each.path("name").asText().startsWith(sources.prefix()))
                .toList();
    }

    /** The statements with queries that the server shows, each after its file. */
    private Set<String> statements() throws Exception {
        return nodes().stream()
                .flatMap(node -> node.path("statements").valueStream())
                .map(statement -> statement.path("file").asText() + ": "
                        + statement.path("sql").asText())
                .filter(statement -> statement.contains(" FROM "))
                .collect(Collectors.toSet());
    }

    private void noteWriters() throws Exception {
        for (JsonNode node : nodes()) {
            for (Table table : text().tables()) {
                if (table.kind() != Kind.VIEW
                        && table.name().equals(node.path("name").asText())) {
                    Set<String> names = writers.computeIfAbsent(table.id(), added -> new TreeSet<>());
                    node.path("pipelines").forEach(name -> names.add(name.asText()));
                }
            }
        }
    }

    /** Between steps, a table has one. */
    private String pipelineOf(Table table) {
        return writers.get(table.id()).iterator().next();
    }

    /** The tables that some pipelines write, and all that are computed from those. */
    private Set<String> tablesOf(Set<String> pipelines) {
        Stream<String> written = writers.entrySet().stream()
                .filter(writer -> writer.getValue().stream().anyMatch(pipelines::contains))
                .map(Map.Entry::getKey);
        // A plain view has a pipeline if it stays materialized for its readers.
        Stream<String> views = text().tables().stream()
                .filter(table -> table.kind() == Kind.VIEW && pipelines.contains(table.name()))
                .map(Table::id);
        return text().downstream(Stream.concat(written, views).toList());
    }

    /** Sends events, which have to pass through every layer, and settles. */
    private Set<String> probe(boolean isSafe) throws Exception {
        sources.send(server());
        Set<String> waiting = settle(isSafe);
        host.count(isSafe ? "safe, did not wait" : waiting.isEmpty() ? "may wait, did not" : "may wait, did");
        return waiting;
    }

    /**
     * What one look at the project shows.
     *
     * @param waiting the messages of the pipelines that wait for a decision, by name
     * @param wrong empty if all else is right
     */
    private record Observation(Map<String, String> waiting, String wrong, boolean isBusy) {}

    /** Waits until every table is right or visibly waiting, and returns the pipelines that wait. */
    private Set<String> settle(boolean isSafe) throws Exception {
        long beganNanos = System.nanoTime();
        Observation last = null;
        int agreeing = 0;
        while (true) {
            TimeUnit.MILLISECONDS.sleep(ASK_INTERVAL.toMillis());
            Observation now = observe();
            agreeing = now.equals(last) && !now.isBusy() ? agreeing + 1 : 1;
            last = now;
            boolean waitsWrongly = isSafe && !now.waiting().isEmpty();
            if (now.wrong().isEmpty() && !waitsWrongly && agreeing >= AGREEING_OBSERVATIONS) {
                now.waiting().values().forEach(message -> story.add("  " + message));
                return now.waiting().keySet();
            } else if (agreeing >= PATIENCE || System.nanoTime() - beganNanos > STEP_LIMIT.toNanos()) {
                if (waitsWrongly) {
                    host.count("safe, but waited");
                }
                throw new AssertionError(now.wrong()
                        + (waitsWrongly ? " a safe step waits: " + now.waiting().values() : ""));
            }
        }
    }

    private Observation observe() throws Exception {
        List<JsonNode> pipelines = pipelines();
        Map<String, String> waiting = new TreeMap<>();
        for (JsonNode pipeline : pipelines) {
            String problem = pipeline.at("/problem/message").asText("");
            if (problem.contains("waits for a decision")) {
                waiting.put(pipeline.path("name").asText(), problem);
            }
        }
        Set<String> excused = tablesOf(waiting.keySet());
        String wrong = checks.compare(server(), excused);
        boolean isBusy = false;
        for (JsonNode pipeline : pipelines) {
            String name = pipeline.path("name").asText();
            String state = pipeline.path("state").asText();
            boolean isExcused = waiting.containsKey(name)
                    || excused.stream()
                            .anyMatch(id -> writers.getOrDefault(id, Set.of()).contains(name));
            if (!isExcused
                    && (!state.equals("running") || pipeline.hasNonNull("problem") || pipeline.hasNonNull("next"))) {
                isBusy |= state.equals("starting")
                        || (pipeline.hasNonNull("next")
                                && !pipeline.path("next").hasNonNull("problem"));
                wrong = name + " is " + state + (pipeline.hasNonNull("next") ? ", with a next version" : "") + ": "
                        + pipeline.at("/problem/message").asText("")
                        + pipeline.at("/next/problem/message").asText("");
            }
        }
        return new Observation(waiting, wrong == null ? "" : wrong, isBusy);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("Steps:\n" + String.join("\n", story) + "\nEvents:\n" + sources + "\n");
        saved.forEach(
                (path, sql) -> text.append("-- ").append(path).append('\n').append(sql));
        return text.toString();
    }
}
