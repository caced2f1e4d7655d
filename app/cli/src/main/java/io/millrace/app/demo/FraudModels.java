package io.millrace.app.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.sql.ProjectScripts;
import io.millrace.app.sql.ResultFormat;
import io.millrace.app.sql.StatementRunner;
import io.millrace.connect.OptionalLibraries;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.io.IOException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Trains the models of the fraud demo on the months before July, and says how they do on the days after. */
final class FraudModels implements Companion {
    /** As in the view {@code held_back}. */
    private static final LocalDateTime HELD_BACK = LocalDateTime.of(2019, 7, 1, 0, 0);

    @Override
    public boolean isHistory(Event event) {
        return event.time().isBefore(HELD_BACK);
    }

    @Override
    public void prepare(UseCaseRun run) throws IOException, InterruptedException {
        OptionalLibraries.ofThisProcess().check("onnx", "fraud_model");
        run.stage().terminal().say("Computing training rows from the history in the topic ...");
        List<Map<String, @Nullable Object>> rows = trainingRows(run);
        List<String> features = rows.get(0).keySet().stream()
                .filter(name -> !name.equals("payment") && !name.equals("fraud"))
                .toList();
        FraudTraining.train(rows, features, run.scratch().resolve("fraud.onnx"));
        FraudTraining.train(rows, List.of("near_limit"), run.scratch().resolve("baseline.onnx"));
        run.stage()
                .terminal()
                .say(String.format(
                        Locale.ROOT, "Trained on %,d payments; the models are in %s.", rows.size(), run.scratch()));
    }

    /** By the views of the pipeline's own file. */
    private static List<Map<String, @Nullable Object>> trainingRows(UseCaseRun run)
            throws IOException, InterruptedException {
        UseCaseRun.Stage stage = run.stage();
        Script script = run.script("'scan.bounded.mode' = 'latest-offset'");
        List<SqlStatement> definitions = script.statements().stream()
                .filter(statement -> !statement.kind().fillsTables())
                .toList();
        var options = new StatementRunner.Options(stage.workers(), ResultFormat.TABLE, script.variables(), true);
        StatementRunner runner = new StatementRunner(
                stage.runtime(), planned -> {}, ProjectScripts.none(), options, System.out, stage.terminal());
        try (runner) {
            runner.runTogether(new Script(script.files(), script.variables(), definitions));
            return runner.rows("SELECT * FROM training_rows ORDER BY payment");
        }
    }

    @Override
    public void watch(UseCaseRun run) {
        if (!run.isPaced()) {
            return; // events would wait behind each other
        }
        run.table("fraud_alerts").listen(new AlertLatency(run.stage().terminal()));
    }

    @Override
    public List<String> report(UseCaseRun run) {
        List<String> lines = new ArrayList<>();
        for (JsonNode row : run.rows("model_quality")) {
            lines.add(String.format(
                    Locale.ROOT,
                    "On %,d held-back payments with %,d frauds:",
                    row.path("payments").asLong(),
                    row.path("frauds").asLong()));
            lines.add("  model     " + quality(row, "caught", "flagged"));
            lines.add("  baseline  " + quality(row, "baseline_caught", "baseline_flagged"));
        }
        return lines;
    }

    private static String quality(JsonNode row, String caught, String flagged) {
        double right = row.path(caught).asDouble();
        return String.format(
                Locale.ROOT,
                "precision %.3f, recall %.3f",
                right / row.path(flagged).asDouble(),
                right / row.path("frauds").asDouble());
    }
}
