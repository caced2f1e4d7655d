package io.millrace.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The checks that every connector that writes inherits, one for each class of its error table:
 *
 * <ul>
 *   <li>A bad row becomes one dead letter. The rows around it arrive, and the sink takes the next epoch.
 *   <li>During a passing fault the sink waits and says so. Afterwards all rows arrive, and none is a dead letter.
 *   <li>A fault that needs the user fails the epoch with a message and a hint, and no row is a dead letter. When it is fixed, a new
 *       sink delivers that epoch.
 * </ul>
 *
 * <p>A subclass provides a destination, real or fake, and says how to cause each kind of error there. All cases of a kind write to
 * that destination one after the other, each with a new sink and with ids that no other case uses.
 *
 * <p>The class is here and not in {@code dev/connector-testkit}, because that module depends on the built-in connectors, which
 * inherit these checks too.
 */
public abstract class SinkContract {
    private static int lastId;

    /**
     * A row that the destination can never take.
     *
     * @param row made from an id
     * @param reason part of the dead letter's reason
     */
    public record BadRow(String name, RowMaker row, String reason) {}

    /** Makes a row, and may prepare the destination for it. */
    @FunctionalInterface
    public interface RowMaker {
        TestRow withId(int id) throws Exception;
    }

    /** A fault that ends by itself. It begins while a sink is open. */
    public record PassingFault(String name, Executable begin, Executable end) {}

    /**
     * A fault that lasts until the user fixes it. It begins while a sink is open.
     *
     * @param message part of the failure's message
     */
    public record LastingFault(String name, Executable begin, Executable fix, String message) {}

    /** The columns of the table. */
    protected RowType type() {
        return TestRows.rowType("id INT NOT NULL, body STRING");
    }

    /** A row that the destination takes. */
    protected TestRow goodRow(int id) {
        return TestRow.row(id, "good");
    }

    /** A new sink for the destination, not yet opened. */
    protected abstract Sink newSink() throws Exception;

    /** The ids of the rows that the destination has, each as often as it is there. */
    protected abstract Collection<Integer> storedIds() throws Exception;

    /** Whether no row may be stored twice. */
    protected boolean isExactlyOnce() {
        return false;
    }

    protected abstract List<BadRow> badRows() throws Exception;

    protected abstract List<PassingFault> passingFaults() throws Exception;

    protected abstract List<LastingFault> lastingFaults() throws Exception;

    /** Null, unless the destination has no passing faults at all. Every other list of cases must not be empty. */
    protected @Nullable String whyNoFaultPasses() {
        return null;
    }

    /** A table of {@link #type} with these options and this primary key, which gets inserts. */
    protected final SinkRequest request(Map<String, String> options, String... key) {
        TableDefinition table = new TableDefinition("`t`", "t", type(), List.of(key), List.of(), options);
        return new SinkRequest(table, type(), List.of(), Set.of(RowKind.INSERT));
    }

    @TestFactory
    public final Stream<DynamicTest> aBadRowIsADeadLetterAndTheOthersArrive() throws Exception {
        return tests(badRows(), BadRow::name, bad -> {
            int first = reserveIds();
            try (DrivenSink sink = open(newLineage())) {
                sink.write(1, goodRow(first), bad.row().withId(first + 1), goodRow(first + 2));
                sink.awaitDelivery();
                assertThat(sink.takeRefused())
                        .extracting(DeadLetter::reason)
                        .singleElement()
                        .asString()
                        .contains(bad.reason());
                sink.write(2, bad.row().withId(first + 3)); // also as the only row of its epoch
                sink.write(3, goodRow(first + 4));
                sink.awaitDelivery();
                assertThat(sink.takeRefused()).hasSize(1);
            }
            assertStored(first, 0, 2, 4);
        });
    }

    @TestFactory
    public final Stream<DynamicTest> aPassingFaultCostsNoRow() throws Exception {
        if (whyNoFaultPasses() != null) {
            return Stream.empty();
        }
        return tests(passingFaults(), PassingFault::name, fault -> {
            int first = reserveIds();
            try (DrivenSink sink = open(newLineage())) {
                sink.write(1, goodRow(first));
                sink.awaitDelivery();
                fault.begin().execute();
                try {
                    sink.write(2, goodRow(first + 1), goodRow(first + 2));
                    Await.until("the sink says what it waits for", () -> sink.isLastEpochDone() || sink.isWaiting());
                    assertThat(sink.isLastEpochDone())
                            .as("the epoch has ended during the fault")
                            .isFalse();
                } finally {
                    fault.end().execute();
                }
                sink.write(3, goodRow(first + 3));
                sink.awaitDelivery();
                assertThat(sink.takeRefused()).isEmpty();
                Await.until("the sink no longer says that it waits", () -> !sink.isWaiting());
            }
            assertStored(first, 0, 1, 2, 3);
        });
    }

    @TestFactory
    public final Stream<DynamicTest> aFaultThatNeedsTheUserStopsTheSinkAndCostsNoRow() throws Exception {
        return tests(lastingFaults(), LastingFault::name, fault -> {
            int first = reserveIds();
            Lineage lineage = newLineage();
            try (DrivenSink sink = open(lineage)) {
                sink.write(1, goodRow(first));
                sink.awaitDelivery();
                fault.begin().execute();
                sink.write(2, goodRow(first + 1), goodRow(first + 2));
                assertThat(catchThrowable(sink::awaitDelivery))
                        .as("the failure of the epoch")
                        .hasMessageContaining(fault.message())
                        .isInstanceOfSatisfying(
                                MillraceException.class,
                                failure -> assertThat(failure.hint())
                                        .as("its hint")
                                        .isNotBlank());
                assertThat(sink.takeRefused()).isEmpty();
            } finally {
                fault.fix().execute();
            }
            try (DrivenSink sink = open(lineage)) {
                assertThat(sink.resumedEpoch())
                        .as("the last epoch at the destination")
                        .isLessThan(2);
                sink.write(2, goodRow(first + 1), goodRow(first + 2));
                sink.awaitDelivery();
                assertThat(sink.takeRefused()).isEmpty();
            }
            assertStored(first, 0, 1, 2);
        });
    }

    private static <T> Stream<DynamicTest> tests(List<T> cases, Function<T, String> name, ThrowingConsumer<T> check) {
        assertThat(cases).as("the cases of this connector").isNotEmpty();
        return DynamicTest.stream(cases.stream(), name, check);
    }

    /** The first of ten ids. */
    private static synchronized int reserveIds() {
        lastId += 10;
        return lastId;
    }

    private static Lineage newLineage() {
        return new Lineage("contract", UUID.randomUUID().toString());
    }

    private DrivenSink open(Lineage lineage) throws Exception {
        return DrivenSink.open(newSink(), type(), lineage);
    }

    private void assertStored(int first, Integer... expected) throws Exception {
        Stream<Integer> stored = storedIds().stream().map(id -> id - first).filter(id -> id >= 0 && id < 10);
        assertThat(isExactlyOnce() ? stored : stored.distinct())
                .as("the stored ids, counted from %s", first)
                .containsExactlyInAnyOrder(expected);
    }
}
