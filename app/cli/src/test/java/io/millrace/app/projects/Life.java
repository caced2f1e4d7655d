package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.projects.LifeVersion.Knob;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** A small project that is edited, rolled back, rewound and reset at random, while its events expire and its webhook is down at times. */
final class Life {
    private static final Pattern MARK = Pattern.compile("mark\\d+");

    private final long seed;
    private final Random random;
    private final LifeVersion.Setting setting;
    private final String name;
    private final boolean hasReader;
    private final LifeInput input;
    private final LifeOutputs outputs;
    private final Path project;
    private final Map<String, LifeVersion> versions = new HashMap<>();
    private final List<String> steps = new CopyOnWriteArrayList<>();

    private LifeVersion inFile;
    private LifeVersion running;
    private LifeVersion wanted;

    /** The versions that may have run since the last check. */
    private final Set<LifeVersion> involved = new HashSet<>();

    /** The rows of the log about which a version has decided. */
    private final Set<String> decided = new HashSet<>();

    private boolean hasExpired;
    private boolean hasBeenKilled;
    private long rewoundMillis;

    /** How many events the upsert topic had before a step that may only send it the difference; -1 after other steps. */
    private int keyedBefore = -1;

    Life(long seed, Path project, LifeOutputs outputs, Connection duck) {
        this.seed = seed;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.project = project;
        this.outputs = outputs;
        String prefix = "l" + seed + "_";
        this.name = prefix + "main";
        this.setting = new LifeVersion.Setting(
                prefix,
                random.nextInt(3) == 0,
                random.nextInt(3) == 0,
                random.nextInt(3) == 0 ? outputs.webhook(prefix + "a") : null);
        this.hasReader = random.nextInt(6) == 0;
        this.input = new LifeInput(prefix, random, duck);
        this.inFile = LifeVersion.random(random);
        this.running = inFile;
        this.wanted = inFile;
    }

    /** Removes its files. */
    void end() throws IOException {
        for (String path : files().keySet()) {
            Files.deleteIfExists(project.resolve(path));
        }
    }

    long seed() {
        return seed;
    }

    private List<NewTopic> topics() {
        List<NewTopic> topics = new ArrayList<>(input.topics());
        outputTopics().forEach(topic -> topics.add(new NewTopic(topic, 1, (short) 1)));
        return topics;
    }

    private List<String> outputTopics() {
        String keyed = setting.prefix() + "k";
        return setting.webhook() == null ? List.of(keyed, setting.prefix() + "a") : List.of(keyed);
    }

    /** Texts by path. */
    private Map<String, String> files() {
        Map<String, String> files = new TreeMap<>(Map.of(name + ".sql", inFile.sql(setting)));
        if (hasReader) {
            files.put(
                    setting.prefix() + "reader.sql",
                    "CREATE TABLE $r AS SELECT 'all' AS g, COUNT(*) + COALESCE(SUM(n), 0) AS n FROM $t"
                            .replace("$", setting.prefix()));
        }
        return files;
    }

    /** Gets the files of a life before they are saved. */
    @FunctionalInterface
    interface Planner {
        void plan(Map<String, String> files);
    }

    private void save(LifeVersion version, Planner planner) throws IOException {
        inFile = version;
        want(version);
        steps.add("saved " + (steps.isEmpty() ? version.choices() : version.changedFrom(running)));
        planner.plan(files());
        for (Map.Entry<String, String> file : files().entrySet()) {
            AtomicFile.write(project.resolve(file.getKey()), file.getValue());
        }
    }

    void begin(Server server, Planner planner) throws Exception {
        server.admin().createTopics(topics()).all().get();
        send(server);
        save(inFile, planner);
    }

    private void want(LifeVersion version) {
        wanted = version;
        versions.put(version.mark(), version);
        involved.add(version);
    }

    private void send(Server server) throws Exception {
        for (ProducerRecord<byte[], byte[]> record : input.next()) {
            server.producer().send(record).get();
        }
        keyedBefore = -1;
    }

    /** Does something to the project, which has settled. */
    void step(Server server, Planner planner) throws Exception {
        keyedBefore = running.has(Knob.KEYED_SINK)
                ? outputs.of(setting.prefix() + "k").size()
                : -1;
        if (!hasExpired && random.nextInt(4) == 0) {
            expire(server);
        }
        if (setting.webhook() != null && running.has(Knob.LOG) && random.nextBoolean()) {
            steps.add("the webhook is down");
            outputs.setDown(setting.prefix() + "a", true);
            send(server);
        }
        int action = random.nextInt(12);
        if (action < 2 && folderOf("before").isPresent()) {
            rollBack(server);
        } else if (action == 2 || action == 3) {
            rewind(server);
        } else if (action == 4 && !hasExpired && inFile.equals(running)) {
            steps.add("reset");
            input.skip(null);
            order(server, "reset");
        } else {
            edit(planner);
        }
        if (random.nextInt(3) > 0) {
            send(server);
        }
    }

    /** Called a moment after a step. */
    void interfere(Server server, Planner planner) throws Exception {
        outputs.setDown(setting.prefix() + "a", false);
        int action = random.nextInt(10);
        if (action == 0 && !hasExpired && !wanted.equals(running)) {
            keyedBefore = -1;
            edit(planner);
        } else if (action == 1) {
            steps.add("restart");
            keyedBefore = -1; // a stop gives up a slow delivery, whose rows are then sent again
            order(server, "restart");
        } else if (action == 2) {
            send(server);
        }
    }

    void killed() {
        steps.add("killed");
        hasBeenKilled = true;
        keyedBefore = -1;
    }

    /** The restart takes a snapshot first: no real retention is so short that it deletes what a recovery replays. */
    private void expire(Server server) throws Exception {
        if (!running.get(Knob.SHAPE).equals("dimension")) {
            steps.add("expired");
            order(server, "restart");
            server.admin().deleteRecords(input.expiry()).all().get();
            hasExpired = true;
        }
    }

    private void edit(Planner planner) throws IOException {
        LifeVersion edited = running.edited(random);
        while (edited.equals(inFile) || (hasExpired && !isKnownWithoutHistory(edited))) {
            edited = running.edited(random);
        }
        save(edited, planner);
    }

    /** What is new in a project starts with the events that are left, which the reference does not follow. */
    private boolean isKnownWithoutHistory(LifeVersion version) {
        return (running.has(Knob.LOG) || !version.has(Knob.LOG))
                && !version.get(Knob.SHAPE).equals("dimension");
    }

    private void rollBack(Server server) throws Exception {
        LifeVersion target = inFile.equals(running) ? version(folderOf("before").orElseThrow()) : inFile;
        if (!hasExpired || isKnownWithoutHistory(target)) {
            steps.add("rollback to " + target.changedFrom(running));
            want(target);
            order(server, "rollback");
        }
    }

    /** Only to a point whose state the present SQL would have computed, too. */
    private void rewind(Server server) throws Exception {
        List<Long> times = new ArrayList<>();
        for (JsonNode point : server.get("/api/pipelines/" + name + "/history").path("points")) {
            long millis = point.path("millis").asLong();
            Set<Knob> changed = version(states().resolve("points")
                            .resolve(millis + "-" + point.path("version").asText()))
                    .differences(running);
            changed.removeAll(LifeVersion.OPTIONS);
            changed.removeIf(knob -> running.keepsResult() && LifeVersion.AFTER_STATE.contains(knob));
            if (changed.isEmpty() && millis > rewoundMillis) {
                times.add(millis);
            }
        }
        if (times.isEmpty()) {
            return;
        }
        LifeInput.Event skip = input.hasSkipped() || random.nextInt(3) == 0 || !readsEvents()
                ? null
                : input.skippable().orElse(null);
        String rewind = "rewind?to=" + Instant.ofEpochMilli(times.get(random.nextInt(times.size())))
                + (skip == null ? "" : "&skip=" + setting.prefix() + "e:" + skip.partition() + ":" + skip.offset());
        HttpResponse<String> answer = server.tryPost("/api/pipelines/" + name + "/" + rewind);
        steps.add(rewind + ": " + answer.body());
        if (answer.statusCode() != 200) {
            assertThat(answer.body()).containsPattern(hasExpired ? "already|no longer has" : "already");
        } else if (skip != null) {
            input.skip(skip);
            rewoundMillis = System.currentTimeMillis();
        }
    }

    private boolean readsEvents() {
        return !running.get(Knob.SHAPE).equals("dimension") || running.has(Knob.LOG) || running.has(Knob.APPENDED);
    }

    private void order(Server server, String action) throws Exception {
        HttpResponse<String> answer = server.tryPost("/api/pipelines/" + name + "/" + action);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        rewoundMillis = action.equals("reset") ? System.currentTimeMillis() : rewoundMillis;
    }

    private Path states() {
        return project.resolve(Server.HAS_EXTERNAL_BROKER ? ".millrace/pipelines" : ".millrace/broker/pipelines")
                .resolve(name);
    }

    /** The folder of the version that is "current", or of the one "before" it. */
    private Optional<Path> folderOf(String role) throws IOException {
        JsonNode manifest = Json.parse(Files.readAllBytes(states().resolve("manifest.json")));
        String id = manifest.path("versions").path(role).asText();
        return Optional.ofNullable(manifest.path("folders").path(id).textValue())
                .map(states()::resolve);
    }

    private LifeVersion version(Path state) throws IOException {
        Matcher mark = MARK.matcher(Files.readString(state.resolve("plan.json")));
        assertThat(mark.find()).isTrue();
        return Objects.requireNonNull(versions.get(mark.group()));
    }

    private boolean isCurrent(LifeVersion version) throws IOException {
        try {
            Optional<Path> current = folderOf("current");
            return current.isPresent() && version(current.get()).equals(version);
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Undoes an edit that waits for a decision, once the old version has been checked.
     *
     * @return what is not as it should be yet; null if the step is over
     * @throws AssertionError for what waiting cannot put right
     */
    @Nullable
    String check(Server server, Planner planner) throws Exception {
        JsonNode status = server.get("/api/pipelines/" + name);
        String problem = status.at("/problem/message").asText("");
        boolean waits = problem.contains("waits for a decision") && !wanted.equals(running);
        LifeVersion version = waits ? running : wanted;
        if (!isCurrent(version)
                || !status.path("state").asText().equals("running")
                || status.hasNonNull("next")
                || (!waits && !problem.isEmpty())) {
            return "its pipeline is " + status.path("state") + ", " + problem + ", next: " + status.path("next");
        }
        String wrong = compare(server, version);
        if (wrong != null) {
            return wrong;
        } else if (waits) {
            steps.add(problem);
            Set<Knob> changed = wanted.differences(running);
            changed.removeAll(LifeVersion.OPTIONS);
            changed.removeIf(knob -> running.keepsResult() && LifeVersion.AFTER_STATE.contains(knob));
            assertThat(hasExpired && !changed.isEmpty()).as("a reason to wait").isTrue();
            undo(server, planner);
            return "it has waited";
        }
        running = version;
        involved.retainAll(Set.of(version));
        return null;
    }

    private void undo(Server server, Planner planner) throws Exception {
        if (inFile.equals(running)) {
            want(running);
            order(server, "rollback");
        } else {
            save(running, planner);
        }
    }

    private @Nullable String compare(Server server, LifeVersion version) throws Exception {
        String query = " FROM (" + version.query(true) + ")";
        Map<String, List<String>> expected = new TreeMap<>();
        expected.put(
                "t",
                input.answer(
                        "SELECT g || '|' || n" + (version.get(Knob.COLUMN).isEmpty() ? "" : " || '|' || m") + query));
        if (version.has(Knob.APPENDED)) {
            expected.put("c", input.answer("SELECT g || '|' || n FROM (" + version.appended() + ")"));
        }
        if (hasReader) {
            expected.put("r", input.answer("SELECT 'all|' || (COUNT(*) + COALESCE(SUM(n), 0))" + query));
        }
        String wrong = null;
        for (Map.Entry<String, List<String>> table : expected.entrySet()) {
            wrong = wrong != null ? wrong : compareServed(server, table.getKey(), table.getValue());
        }
        if (wrong != null || !(version.has(Knob.KEYED_SINK) || version.has(Knob.LOG))) {
            return wrong;
        }
        outputs.poll(outputTopics());
        wrong = version.has(Knob.KEYED_SINK) ? compareKeyed(input.answer("SELECT g || '|' || n" + query)) : null;
        return wrong != null || !version.has(Knob.LOG) ? wrong : compareLog(version);
    }

    private @Nullable String compareServed(Server server, String table, List<String> expected) throws Exception {
        JsonNode answer = server.get("/api/tables/" + setting.prefix() + table + "?wait=true");
        List<String> rows = answer.path("rows")
                .valueStream()
                .map(row -> row.valueStream().map(JsonNode::asText).collect(Collectors.joining("|")))
                .sorted()
                .toList();
        return answer.has("rows") && rows.equals(expected) ? null : table + " is " + answer + ", not " + expected;
    }

    private @Nullable String compareKeyed(List<String> expected) {
        Map<String, String> rows = new TreeMap<>();
        Set<String> sent = new HashSet<>();
        List<LifeOutputs.Written> events = List.copyOf(outputs.of(setting.prefix() + "k"));
        for (int i = 0; i < events.size(); i++) {
            LifeOutputs.Written event = events.get(i);
            String before = event.value() == null ? rows.remove(event.key()) : rows.put(event.key(), event.value());
            if (keyedBefore >= 0 && i >= keyedBefore) {
                assertThat(sent.add(event.key()) && !Objects.equals(before, event.value()))
                        .as("only the difference is sent, but k got %s", events.subList(keyedBefore, events.size()))
                        .isTrue();
            }
        }
        List<String> seen = rows.entrySet().stream()
                .map(row -> row.getKey() + "|" + row.getValue())
                .sorted()
                .toList();
        return seen.equals(expected) ? null : "k is " + seen + ", not " + expected;
    }

    /** A row that was computed near a switch may be that of either version. */
    private @Nullable String compareLog(LifeVersion version) throws SQLException {
        List<String> rows = outputs.of(setting.prefix() + "a").stream()
                .map(LifeOutputs.Written::key)
                .toList();
        if (setting.webhook() == null || !hasBeenKilled) {
            assertThat(rows).as("the log").doesNotHaveDuplicates();
        }
        Set<String> required = new TreeSet<>(input.answer(version.log(setting, true)));
        Set<String> allowed = new HashSet<>(decided);
        for (LifeVersion other : involved) {
            if (other.has(Knob.LOG)) {
                required.retainAll(input.answer(other.log(setting, true)));
                allowed.addAll(input.answer(other.log(setting, true)));
            }
        }
        required.removeAll(decided);
        required.removeAll(rows);
        if (!required.isEmpty()) {
            return "the log lacks " + required + "; it has " + rows;
        } else if (!input.hasSkipped()) {
            assertThat(rows).as("the log").isSubsetOf(allowed);
        }
        decided.addAll(input.answer(LifeVersion.log(setting, "TRUE", true)));
        decided.addAll(rows);
        return null;
    }

    @Override
    public String toString() {
        return "seed " + seed + ", " + setting + "\n" + String.join("\n", steps) + "\n" + input;
    }
}
