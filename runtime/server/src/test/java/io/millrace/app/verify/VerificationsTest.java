package io.millrace.app.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.IntNode;
import io.millrace.app.verify.TableCheck.Finding;
import io.millrace.serve.pipeline.VerifyControl.Kind;
import io.millrace.serve.pipeline.VerifyControl.Outcome;
import io.millrace.serve.pipeline.VerifyControl.Request;
import io.millrace.serve.pipeline.VerifyControl.Result;
import io.millrace.testkit.Await;
import io.millrace.verify.Differences;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerificationsTest {
    private static final Finding EQUAL = new Finding(new Differences(5, 0, 0, 0, 1, List.of()), null);
    private static final Request ALL = new Request(List.of(), false, false, null);

    @TempDir
    private Path folder;

    private volatile List<TableCheck> checks = List.of();

    private static Finding missing(int key) {
        Differences.Sample sample = new Differences.Sample(IntNode.valueOf(key), IntNode.valueOf(key), null);
        return new Finding(new Differences(4, 1, 0, 0, 0, List.of(sample)), null);
    }

    private Verifications open(@Nullable Duration interval) {
        return new Verifications(
                () -> checks,
                new Verifications.Settings(interval, List.of(), 0),
                folder.resolve("verified.json"),
                text -> {});
    }

    private void compareBy(TableCheck.Comparison comparison) {
        checks = List.of(new TableCheck("orders", Kind.CDC, comparison, "Repair it.", () -> {}, Set.of()));
    }

    /** A comparison fails once the findings are used up. */
    private Outcome run(Verifications verifications, boolean repairs, Finding... findings) throws Exception {
        Iterator<Finding> next = List.of(findings).iterator();
        compareBy(pace -> next.next());
        var unused = verifications.start(new Request(List.of(), repairs, false, null));
        return results(verifications).get(0).outcome();
    }

    private static List<Result> results(Verifications verifications) throws Exception {
        Await.until(
                "it has ended",
                () -> verifications.newest() != null && verifications.newest().finishedMillis() != null);
        return verifications.newest().results();
    }

    @Test
    void onlyARepeatedDifferenceInAReliableComparisonCounts() throws Exception {
        try (Verifications verifications = open(null)) {
            assertThat(run(verifications, false, missing(1), EQUAL)).isEqualTo(Outcome.EQUAL);
            assertThat(run(verifications, false, missing(1), missing(2))).isEqualTo(Outcome.FAILED);
            assertThat(run(verifications, false, new Finding(missing(1).rows(), "it calls RAND")))
                    .isEqualTo(Outcome.UNVERIFIABLE);
            assertThat(run(verifications, false, new Finding(new Differences(0, 0, 0, 0, 3, List.of()), null)))
                    .isEqualTo(Outcome.FAILED);
            assertThat(verifications.problem()).isNull();

            assertThat(run(verifications, false, missing(1), missing(1))).isEqualTo(Outcome.DIFFERENT);
            assertThat(run(verifications, true, missing(1), missing(1), missing(1)))
                    .isEqualTo(Outcome.DIFFERENT);
            assertThat(run(verifications, true, missing(1), missing(1))).isEqualTo(Outcome.DIFFERENT);
            assertThat(run(verifications, false)).isEqualTo(Outcome.FAILED);
        }
        try (Verifications restarted = open(null)) {
            assertThat(restarted.problem()).contains("orders (1 row)");
            assertThat(run(restarted, true, missing(1), missing(1), EQUAL)).isEqualTo(Outcome.REPAIRED);
            assertThat(restarted.problem()).isNull();
        }
    }

    @Test
    void aDifferenceStaysWhenItsTableBecomesUnverifiableUntilItIsDismissed() throws Exception {
        try (Verifications verifications = open(null)) {
            assertThat(run(verifications, false, missing(1), missing(1))).isEqualTo(Outcome.DIFFERENT);
            var unused = verifications.start(new Request(List.of(), false, true, null));
            assertThat(results(verifications)).map(Result::outcome).containsExactly(Outcome.FAILED);

            assertThat(run(verifications, false, Finding.unverifiable("its input has expired")))
                    .isEqualTo(Outcome.UNVERIFIABLE);
            assertThat(results(verifications).get(0).reason()).contains("expired", "--dismiss orders");
            assertThat(verifications.problem()).contains("orders (1 row)");

            compareBy(pace -> Finding.unverifiable("its input has expired"));
            unused = verifications.start(new Request(List.of(), false, true, null));
            assertThat(results(verifications)).map(Result::reason).containsExactly("its input has expired");
            assertThat(verifications.problem()).isNull();
        }
    }

    @Test
    void anOverdueScheduleRunsAfterARestartAndForgetsRemovedTables() throws Exception {
        Files.writeString(
                folder.resolve("verified.json"),
                "{\"format\":1,\"scheduledMillis\":1000,\"differingRows\":{\"gone\":1,\"orders\":3}}");
        compareBy(pace -> EQUAL);
        try (Verifications verifications = open(Duration.ofDays(1))) {
            assertThat(verifications.problem()).contains("gone (1 row), orders (3 rows)");
            verifications.startSchedule();

            assertThat(results(verifications)).hasSize(1);
            assertThat(verifications.problem()).isNull();
        }
    }

    @Test
    void oneRunsAtATimeUntilItIsCancelled() throws Exception {
        compareBy(pace -> {
            new CountDownLatch(1).await();
            return EQUAL;
        });
        try (Verifications verifications = open(null)) {
            assertThatThrownBy(() -> verifications.start(new Request(List.of("order"), false, false, null)))
                    .hasMessageContaining("'order'");
            assertThat(verifications.start(ALL).finishedMillis()).isNull();
            assertThatThrownBy(() -> verifications.start(ALL)).hasMessageContaining("running already");

            verifications.cancel();

            assertThat(results(verifications)).map(Result::reason).containsExactly("the verification was cancelled");
        }
    }
}
