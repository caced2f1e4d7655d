package io.millrace.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.MillraceException;
import io.millrace.serve.log.Spans;
import io.millrace.serve.objective.ErrorBudget;
import io.millrace.serve.objective.Objective;
import io.millrace.serve.objective.ObjectiveMeter;
import io.millrace.serve.objective.ObjectiveStatus;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Error budgets, under a clock of the test's own. */
class ObjectiveTest {
    private long nowMillis = 1_700_000_000_000L;
    private ObjectiveMeter meter;

    @Test
    void aShortMissCostsBudgetAndALongOneBurns() {
        promise("p99 below 200 ms");
        assertThat(run(600, status(199.0, 1)).budgetLeft()).isEqualTo(1);
        ObjectiveStatus missed = run(51, status(250.0, 1));
        assertThat(missed.spentMillis()).isEqualTo(51_000);
        assertThat(Spans.text(missed.budgetMillis())).isEqualTo("43 min 12 s");
        assertThat(missed.burning()).isFalse();
        assertThat(run(1, status(250.0, 1)).burning()).isTrue();
        assertThat(run(361, status(5.0, 1)).burning()).isFalse();
        nowMillis += TimeUnit.DAYS.toMillis(29);
        assertThat(run(1, status(5.0, 1)).spentMillis()).isEqualTo(52_000);
        nowMillis += TimeUnit.DAYS.toMillis(2);
        assertThat(run(1, status(5.0, 1)).spentMillis()).isZero();
    }

    @Test
    void aSlowBurnIsFoundOverHours() {
        promise("p99 below 200 ms");
        int minutes = 0;
        while (!run(1, status(250.0, 1)).burning() && minutes < 1000) {
            run(119, status(5.0, 1));
            minutes += 2;
        }
        assertThat(minutes).isEqualTo(258); // the 130th second, which is 5 % of the budget
    }

    @Test
    void aQuietPipelineIsFreshAndAStuckOrFailedOneIsNot() {
        promise("fresh within 5 s, 99 % of 7 days");
        assertThat(run(100, status(null, 1)).spentMillis()).isZero();
        assertThat(run(14, status(null, 1).withWorkLeft(true)).spentMillis()).isEqualTo(10_000);
        assertThat(run(1, status(20.0, 2).withWorkLeft(true)).met()).isTrue();
        assertThat(run(1, status(9000.0, 3)).met()).isFalse();
        assertThat(run(1, status(9000.0, 3).with(PipelineStatus.State.STOPPED, null))
                        .met())
                .isTrue();
        assertThat(run(1, status(null, 3).with(PipelineStatus.State.FAILED, null))
                        .met())
                .isFalse();
    }

    @Test
    void anyTextIsAnObjectiveOrAMessage() {
        String good = "p50 below 1.5 s, fresh within 5 min, 99.95 % of 28 days, to ops";
        assertThat(Objective.parse(good).get(1))
                .isEqualTo(new Objective(
                        "fresh within 5 min",
                        Objective.Kind.FRESH,
                        300_000,
                        0.9995,
                        TimeUnit.DAYS.toMillis(28),
                        List.of("ops")));
        assertThatThrownBy(() -> Objective.parse("p99 below 1 s, 100 % of 30 days"))
                .hasMessageContaining("below 100 %");
        Random random = new Random(3);
        for (int i = 0; i < 2000; i++) {
            String text =
                    good.substring(0, random.nextInt(good.length())) + good.substring(random.nextInt(good.length()));
            try {
                assertThat(Objective.parse(text))
                        .as(text)
                        .isNotEmpty()
                        .allMatch(one -> one.limitMillis() > 0 && one.target() < 1);
            } catch (MillraceException e) {
                assertThat(e.hint()).as(text).startsWith("Write");
            }
        }
    }

    private void promise(String text) {
        meter = new ObjectiveMeter(Objective.parse(text).get(0), ErrorBudget.Spent.NOTHING, nowMillis);
    }

    private ObjectiveStatus run(int seconds, PipelineStatus status) {
        ObjectiveStatus last = null;
        for (int i = 0; i < seconds; i++) {
            nowMillis += 1000;
            last = meter.look(status, nowMillis);
        }
        return last;
    }

    static PipelineStatus status(@Nullable Double p99Millis, long epochs) {
        return new PipelineStatus(
                "slow",
                PipelineStatus.Engine.NATIVE,
                PipelineStatus.State.RUNNING,
                null,
                1,
                List.of(),
                List.of(),
                List.of(),
                1.0,
                p99Millis,
                epochs,
                0,
                0);
    }
}
