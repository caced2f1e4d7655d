package io.millrace.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConformanceReportTest {
    private static final ProgramResult REFUSAL =
            new ProgramResult("Sink", "conflict", true, Outcome.REFUSED, Outcome.REFUSED, Outcome.REFUSED, List.of());

    private static final List<ProgramResult> COMMITTED = List.of(
            new ProgramResult("Calc", "simple", Outcome.NATIVE, List.of()),
            new ProgramResult("Calc", "filter", Outcome.UNSUPPORTED, List.of("Calc: function | x", "Join: outer")),
            new ProgramResult(
                    "Join",
                    "inner",
                    false,
                    Outcome.DIVERGES,
                    Outcome.NATIVE,
                    Outcome.DIVERGES,
                    List.of("changes of sink")),
            REFUSAL);

    private static final List<ProgramResult> FUNCTIONS = List.of(
            new ProgramResult("Cast", "[SQL] CAST(f0 AS INT)", Outcome.NATIVE, List.of()),
            new ProgramResult("Cast", "[SQL] CAST(f0 AS ROW) | `x`", Outcome.UNSUPPORTED, List.of("cast to a row")));

    private static final List<Divergence> DIVERGENCES =
            Divergence.parse("1. Rows come in\nanother order.\n- Join/inner\n\n2. Timers fire later.\n- Calc/simple\n");

    private static final String PAGE = ConformanceReport.page(COMMITTED, FUNCTIONS, DIVERGENCES);

    @Test
    void numbersWhatDivergesWithItsPrograms() {
        assertThat(PAGE)
                .contains("1. Rows come in another order. (`Join/inner`)\n2. Timers fire later. (`Calc/simple`)\n");
    }

    @Test
    void namesWhatDivergesUnexplainedAndWhatIsExplainedInVain() {
        List<ProgramResult> results = List.of(
                new ProgramResult("Calc", "simple", Outcome.NATIVE, List.of()),
                new ProgramResult("Calc", "filter", Outcome.DIVERGES, List.of("changes of sink")),
                new ProgramResult("Join", "inner", Outcome.DIVERGES, List.of("changes of sink")));

        assertThat(Divergence.unexplained(DIVERGENCES, results))
                .containsExactly(
                        "Calc/filter diverges and is not explained: changes of sink",
                        "Calc/simple is explained and does not diverge");
    }

    @Test
    void namesExceptionsOnlyAndReadsThemAgain() {
        assertThat(ConformanceReport.exceptions(PAGE))
                .containsExactly(
                        Map.entry(
                                "Calc/filter", List.of(Outcome.UNSUPPORTED, Outcome.UNSUPPORTED, Outcome.UNSUPPORTED)),
                        Map.entry("Join/inner", List.of(Outcome.DIVERGES, Outcome.NATIVE, Outcome.DIVERGES)),
                        Map.entry(
                                "Cast/[SQL] CAST(f0 AS ROW) \\| `x`",
                                List.of(Outcome.UNSUPPORTED, Outcome.UNSUPPORTED, Outcome.UNSUPPORTED)));
        assertThat(PAGE)
                .contains("| `Join/inner` | diverges (1) | native | diverges (1) | changes of sink |")
                .contains("| `Calc/filter` | unsupported | unsupported | unsupported | Calc: function \\| x |");
    }

    @Test
    void countsAllTests() {
        assertThat(PAGE)
                .contains("| programs | 3 | 1 | 2 | 1 | 1 | 0 | 1 |")
                .contains("| programs that must fail | 1 | 1 | 1 | 1 | 0 | 0 | 0 |")
                .contains("| functions and casts | 2 | 1 | 1 | 1 | 0 | 0 | 1 |");
    }

    @Test
    void isSilentWhenNothingGotWorse() {
        List<ProgramResult> better = List.of(
                new ProgramResult("Calc", "simple", Outcome.NATIVE, List.of()),
                new ProgramResult("Calc", "filter", Outcome.NATIVE, List.of()),
                new ProgramResult("Join", "inner", Outcome.NATIVE, List.of()),
                new ProgramResult("Join", "new", Outcome.NATIVE, List.of()),
                REFUSAL);

        assertThat(ConformanceReport.worse(PAGE, COMMITTED, FUNCTIONS)).isEmpty();
        assertThat(ConformanceReport.worse(PAGE, better, FUNCTIONS)).isEmpty();
    }

    @Test
    void namesWhatGotWorseAndWhatIsGone() {
        List<ProgramResult> worse = List.of(
                new ProgramResult(
                        "Calc",
                        "simple",
                        false,
                        Outcome.NATIVE,
                        Outcome.DIVERGES,
                        Outcome.NATIVE,
                        List.of("changes of sink")),
                new ProgramResult("Calc", "filter", Outcome.UNSUPPORTED, List.of()),
                new ProgramResult(
                        "Sink",
                        "conflict",
                        true,
                        Outcome.FAILS,
                        Outcome.REFUSED,
                        Outcome.REFUSED,
                        List.of("no error")));
        List<ProgramResult> functions = List.of(
                new ProgramResult("Cast", "[SQL] CAST(f0 AS INT)", Outcome.FAILS, List.of("7")), FUNCTIONS.get(1));

        assertThat(ConformanceReport.worse(PAGE, worse, functions))
                .containsExactly(
                        "there were 3 programs and are 2",
                        "Calc/simple after restore was native and now diverges: changes of sink",
                        "Sink/conflict row by row was refused and now fails: no error",
                        "Cast/[SQL] CAST(f0 AS INT) row by row was native and now fails: 7",
                        "Cast/[SQL] CAST(f0 AS INT) after restore was native and now fails: 7",
                        "Cast/[SQL] CAST(f0 AS INT) at once was native and now fails: 7");
    }

    @Test
    void wantsDivergencesNumberedInOrder() {
        assertThatThrownBy(
                        () -> Divergence.parse("1. Rows come in another order.\n- Join/inner\n\n3. Timers.\n- A/b\n"))
                .hasMessage("Divergence 2 is not numbered so: [3. Timers.]");
    }
}
