package io.millrace.serve.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.serve.log.ExactJson;
import io.millrace.serve.notify.Receiver;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Who is told what, and when. No message leaves: the addresses are never opened. */
class AlertBookTest implements AlertBook.Surroundings {
    private static final Receiver CHAT = Receiver.parse("chat", "slack:http://127.0.0.1/");
    private static final Receiver HOOK = Receiver.parse("hook", "http://127.0.0.1/");
    private static final Receiver TOPIC = Receiver.parse("topic", "kafka:alerts");
    private static final List<TableColumn> COLUMNS = List.of(
            new TableColumn("id", "INT"), new TableColumn("hall", "STRING"), new TableColumn("level", "STRING"));
    private static final TableDescriptor KEYED =
            TableDescriptor.keyed("hot", COLUMNS, List.of("id"), "t").asAlerts();

    private final Map<String, Alert> stored = new LinkedHashMap<>();
    private AlertRule rule;
    private AlertBook book;
    private long nowMillis = 1_700_000_000_000L;
    private boolean isSilenced;
    private boolean isAcknowledged;

    @Test
    void aGroupIsOneMessageAndThenKeepsItsDistance() {
        open(KEYED, Map.of("alert.group-by", "hall"));
        rows("1 A", "2 A", "3 B");
        assertThat(after(0, TOPIC)).containsExactly("firing 1, firing 2, firing 3");
        assertThat(after(4, CHAT)).isEmpty();
        assertThat(after(1, CHAT)).containsExactly("firing 1, firing 2", "firing 3");
        after(1, CHAT);
        rows("2 A", "3 B", "4 A");
        assertThat(after(58, CHAT)).isEmpty();
        assertThat(after(1, CHAT)).containsExactly("firing 4, resolved 1");
        assertThat(after(86_400, CHAT)).isEmpty();
    }

    @Test
    void rowsWithOneKeyAreOneAlertUntilTheLastIsGone() {
        open(KEYED, Map.of("alert.key", "hall"));
        rows("1 A", "2 A");
        assertThat(after(5, CHAT)).containsExactly("firing 2");
        rows("1 A");
        assertThat(after(100, CHAT)).isEmpty();
        rows();
        assertThat(after(1, TOPIC)).containsExactly("resolved 1");
    }

    @Test
    void aWorseSeverityIsToldAnew() {
        open(KEYED, Map.of("alert.severity", "{{level}}"));
        rows("1 A warning");
        after(5, TOPIC);
        rows("1 A critical");
        assertThat(after(0, TOPIC)).containsExactly("resolved 1, firing 1");
        assertThat(after(5, TOPIC)).isEmpty();
    }

    @Test
    void anOldResolutionComesBeforeTheNewFiringOfItsKey() {
        open(KEYED, Map.of());
        rows("1 A", "2 A");
        after(5, HOOK);
        rows();
        assertThat(after(2, HOOK)).isEmpty();
        rows("1 A");
        assertThat(after(60, HOOK)).containsExactly("resolved 1, firing 1, resolved 2");
    }

    @Test
    void aFlickerWakesNobodyButWhatEndedWhileAReceiverWasAwayIsTold() {
        open(KEYED, Map.of());
        rows("1 A", "2 A");
        after(2, TOPIC);
        rows("2 A");
        after(600, TOPIC);
        rows();
        assertThat(after(2, CHAT)).containsExactly("resolved 2");
    }

    @Test
    void aTableThatIsFilledAnewEndsNothing() {
        open(KEYED, Map.of());
        rows("1 A");
        after(5, TOPIC);
        book.present(Map.of(), false, nowMillis);
        assertThat(after(600, TOPIC)).isEmpty();
        rows("1 A");
        assertThat(after(600, TOPIC)).isEmpty();
    }

    @Test
    void silencesHoldBackAndAcknowledgementsEndReminders() {
        open(KEYED, Map.of("alert.repeat", "1 h", "alert.to", "chat"));
        isSilenced = true;
        rows("1 A", "2 A");
        assertThat(after(600, CHAT)).isEmpty();
        rows("1 A");
        assertThat(after(600, CHAT)).isEmpty();
        isSilenced = false;
        assertThat(after(0, CHAT)).containsExactly("firing 1");
        assertThat(after(3605, CHAT)).containsExactly("reminder 1");
        isAcknowledged = true;
        assertThat(after(7200, CHAT)).isEmpty();
        assertThat(after(0, HOOK)).isEmpty();
    }

    @Test
    void eventsEndByTimeAndPeopleDoNotHearOfThat() {
        open(
                TableDescriptor.appendOnly("hot", COLUMNS, "t").asAlerts(),
                Map.of("alert.key", "hall", "alert.resolve-after", "10 min"));
        book.happened(problem("1 A"), nowMillis);
        assertThat(after(500, CHAT)).isEqualTo(after(0, TOPIC)).containsExactly("firing 1");
        book.happened(problem("2 A"), nowMillis);
        assertThat(after(599, TOPIC)).isEmpty();
        assertThat(after(1, TOPIC)).containsExactly("resolved 2");
        assertThat(after(600, CHAT)).isEmpty();
        assertThat(stored).hasSize(1);
        after(7 * 86_400, CHAT);
        assertThat(stored).isEmpty();
    }

    @Test
    void programsGetALargeGroupInPartsAtOnce() {
        open(KEYED, Map.of());
        rows(IntStream.range(0, 250).mapToObj(id -> id + " A").toArray(String[]::new));
        assertThat(after(5, HOOK)).hasSize(3);
        assertThat(after(0, CHAT)).hasSize(1);
    }

    @Test
    void withRestartsAtAnyTimeEachBeginningAndEndIsToldOnce() {
        Random random = new Random(19);
        open(KEYED, Map.of());
        Set<Integer> present = new TreeSet<>();
        for (int step = 0; step < 300; step++) {
            int id = random.nextInt(6);
            String expected = (present.contains(id) ? "resolved " : "firing ") + id;
            if (!present.remove(id)) {
                present.add(id);
            }
            for (int look = 0; look < 2; look++) {
                if (random.nextBoolean()) {
                    open(KEYED, Map.of());
                }
                rows(present.stream().map(one -> one + " " + random.nextInt(3)).toArray(String[]::new));
            }
            assertThat(after(2, TOPIC)).as("step " + step).containsExactly(expected);
        }
    }

    @Test
    void valuesAreNeverReadAsATemplateAndMistakesAreNamed() {
        open(KEYED, Map.of("alert.title", "{{ hall }}!"));
        assertThat(problem("1 {{id}}$1").title()).isEqualTo("{{id}}$1!");
        assertThat(problem("1 " + "😀".repeat(500)).title()).endsWith("😀…").hasSizeLessThan(201);
        Map.of(
                        "alert.title={{hal}}",
                        "no column 'hal'",
                        "alert.text={{hall}",
                        "not closed",
                        "alert.key=id,",
                        "no column ''",
                        "alert.repeat=often",
                        "not a valid duration",
                        "alert.resolve-after=1 h",
                        "primary key")
                .forEach((option, message) -> assertThatThrownBy(
                                () -> new AlertRule(KEYED, Map.of(option.split("=")[0], option.split("=")[1])))
                        .hasMessageContainingAll(option.split("=")[0], "table hot", message));
        for (String address : List.of(
                "T0KEN",
                "slack:T0KEN",
                "http://localhost/T0KEN x",
                "smtp://u:T0KEN@localhost?to=a@b.test",
                "smtp://localhost?from=a@b.test&to=nobody",
                "kafka:millrace.alerts")) {
            assertThatThrownBy(() -> Receiver.parse("ops", address))
                    .hasMessageContaining("'ops'")
                    .hasMessageNotContaining("T0KEN");
        }
    }

    /** With what has been stored so far, by way of JSON. */
    private void open(TableDescriptor table, Map<String, String> options) {
        rule = new AlertRule(table, options);
        List<Alert> read = stored.values().stream()
                .map(alert -> ExactJson.MAPPER.convertValue(ExactJson.tree(ExactJson.bytes(alert)), Alert.class))
                .toList();
        book = new AlertBook(new Alert.Source("plant", "hot", "t"), read, List.of(CHAT, HOOK, TOPIC), this);
        book.follow(rule.policy());
    }

    private Problem problem(String row) {
        String[] values = (row + " -").split(" ");
        return rule.problem(ExactJson.bytes(Map.of("id", values[0], "hall", values[1], "level", values[2])));
    }

    private void rows(String... rows) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        Stream.of(rows)
                .map(this::problem)
                .forEach(problem -> problems.merge(problem.fingerprint(), problem, Problem::followedBy));
        book.present(problems, true, nowMillis);
    }

    private List<String> after(long seconds, Receiver receiver) {
        nowMillis += seconds * 1000;
        book.advance(nowMillis);
        List<String> messages = new ArrayList<>();
        for (OutboxEntry due = book.due(receiver, nowMillis); due != null; due = book.due(receiver, nowMillis)) {
            messages.add(book.write(due, "").alerts().stream()
                    .map(item ->
                            item.status().word() + " " + item.row().get("id").asText())
                    .collect(Collectors.joining(", ")));
            book.told(due, receiver);
        }
        return messages;
    }

    @Override
    public boolean isSilenced(Alert alert, long atMillis) {
        return isSilenced;
    }

    @Override
    public boolean isAcknowledged(Alert alert) {
        return isAcknowledged;
    }

    @Override
    public void store(String id, @Nullable Alert alert) {
        stored.compute(id, (unused, before) -> alert);
    }
}
