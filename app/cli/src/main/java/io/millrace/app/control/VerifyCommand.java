package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace verify}: has the project's server compare its tables with what they should hold, and prints the results. */
@Command(
        name = "verify",
        description = {
            "Compare the tables of a running project with what they should hold: CDC tables with their database,"
                    + " materialized views with their query, and keyed sinks with what was delivered.",
            "For a schedule, see --verify-every of millrace up."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every table is equal, or was repaired",
            "1:the verification could not be run",
            "2:a usage error",
            "3:a table differs",
            "4:no difference was found, but a table was not verified"
        })
public final class VerifyCommand implements Callable<Integer> {
    private static final int DIFFERENT = 3;
    private static final int NOT_VERIFIED = 4;
    private static final int SHOWN_SAMPLES = 10;
    private static final long POLL_MILLIS = 100;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Parameters(paramLabel = "TABLE", description = "The tables to compare. Default: all.")
    private List<String> tables = List.of();

    @Option(names = "--repair", description = "Copy the CDC tables again that differ, and compare them once more.")
    private boolean repairs;

    @Option(
            names = "--dismiss",
            description =
                    "Forget the earlier differences of tables that can no longer be verified, so that /health passes.")
    private boolean dismisses;

    @Option(
            names = "--rate",
            paramLabel = "ROWS",
            description =
                    "Rows per second to read from a database; 0 means no limit. Default: the setting verify-rate.")
    private @Nullable Long rowsPerSecond;

    @Option(
            names = "--last",
            description = "Start nothing; show the verification that is running, or else the last one.")
    private boolean showsLast;

    @Option(names = "--cancel", description = "End the verification that is running. Ctrl-C only ends this command.")
    private boolean cancels;

    @Option(names = "--json", description = "Write the results as one JSON object.")
    private boolean isJson;

    @Mixin
    private ServiceOptions service = new ServiceOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rowsPerSecond != null && rowsPerSecond < 0) {
            throw new MillraceException(ErrorCode.USAGE, "--rate is " + rowsPerSecond, "Give 0 or more.", null);
        } else if ((showsLast || cancels) && (repairs || dismisses || rowsPerSecond != null || !tables.isEmpty())) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--last and --cancel start no verification",
                    "Leave out the tables, --repair, --dismiss and --rate.",
                    null);
        }
        ServiceClient server = service.server();
        if (cancels) {
            server.cancelVerification();
            return 0;
        }
        JsonNode run = follow(server, showsLast ? server.verification() : server.verify(query()));
        if (isJson) {
            System.out.println(Json.prettyWriter().writeValueAsString(run));
        } else if (run.path("results").isEmpty()) {
            System.out.println("The project has no CDC table, materialized view or sink.");
        }
        List<String> outcomes = new ArrayList<>();
        run.path("results")
                .forEach(result -> outcomes.add(result.path("outcome").asText()));
        if (outcomes.contains("different")) {
            return DIFFERENT;
        }
        return List.of("equal", "repaired").containsAll(outcomes) ? 0 : NOT_VERIFIED;
    }

    private String query() {
        StringBuilder query = new StringBuilder("repair=" + repairs + "&dismiss=" + dismisses);
        tables.forEach(table -> query.append("&table=").append(ServiceClient.encoded(table)));
        return rowsPerSecond == null ? query.toString() : query + "&rate=" + rowsPerSecond;
    }

    /** Prints results as they come; returns the finished run. */
    private JsonNode follow(ServiceClient server, JsonNode first) throws InterruptedException {
        if (first.isNull()) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "The server has run no verification since it started", null, null);
        }
        int printed = 0;
        long progressNanos = System.nanoTime();
        for (JsonNode run = first; ; run = server.verification()) {
            if (!run.path("id").equals(first.path("id"))) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        "The server has restarted, or has begun another verification",
                        "See 'millrace logs' for the outcome of this one.",
                        null);
            }
            for (; printed < run.path("results").size(); printed++) {
                if (!isJson) {
                    text(run.path("results").get(printed)).forEach(System.out::println);
                }
            }
            if (run.hasNonNull("finishedMillis")) {
                return run;
            } else if (System.nanoTime() - progressNanos >= PROGRESS_NANOS && run.hasNonNull("current")) {
                progressNanos = System.nanoTime();
                System.err.println("Table " + (printed + 1) + " of " + run.path("tables") + ", "
                        + run.path("current").asText() + ": " + rows(run.path("rowsRead")) + " read.");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static List<String> text(JsonNode result) {
        JsonNode rows = result.path("rows");
        String outcome = result.path("outcome").asText();
        String reason = result.path("reason").asText("");
        String reference = switch (result.path("kind").asText()) {
            case "cdc" -> "its database";
            case "view" -> "its query";
            default -> result.hasNonNull("method") ? "its query" : "what was delivered";
        };
        String verdict = switch (outcome) {
            case "equal" -> "equals " + reference + ": " + counts(rows);
            case "different" -> "DIFFERS from " + reference + ": " + counts(rows);
            case "repaired" -> "was repaired, and equals " + reference + ". Before: " + counts(rows);
            case "unverifiable" -> "cannot be verified: " + reason;
            default -> "was not verified: " + reason;
        };
        List<String> lines = new ArrayList<>(List.of(result.path("table").asText() + " " + verdict + "."));
        if (result.hasNonNull("method")) {
            lines.add(
                    switch (result.path("method").asText()) {
                        case "duckdb" -> "  DuckDB ran the query over the stored rows of its inputs.";
                        case "database" -> "  The database ran its own view, at the same point of its log.";
                        default -> "  The query was planned afresh, and computed from scratch.";
                    });
        }
        if (result.path("lateRows").asLong() > 0) {
            lines.add("  Dropped as late: " + rows(result.path("lateRows")) + " of its pipeline's input.");
        }
        if (outcome.equals("unverifiable") && rows.isObject()) {
            lines.add("  Compared with " + reference + ": " + counts(rows) + ".");
        }
        for (int i = 0; i < Math.min(SHOWN_SAMPLES, rows.path("samples").size()); i++) {
            lines.add("  " + sample(rows.path("samples").get(i)));
        }
        if (outcome.equals("different")) {
            lines.add("  " + reason);
        }
        return lines;
    }

    private static String counts(JsonNode rows) {
        StringBuilder text = new StringBuilder(rows(rows.path("equal")) + " equal");
        for (String kind : List.of("missing", "extra", "changed", "skipped")) {
            if (rows.path(kind).asLong() > 0) {
                text.append(
                        String.format(Locale.ROOT, ", %,d %s", rows.path(kind).asLong(), kind));
            }
        }
        return text.toString();
    }

    private static String rows(JsonNode count) {
        return String.format(Locale.ROOT, count.asLong() == 1 ? "%,d row" : "%,d rows", count.asLong());
    }

    private static String sample(JsonNode sample) {
        if (!sample.hasNonNull("actual")) {
            return "missing  " + sample.path("expected");
        }
        return sample.hasNonNull("expected")
                ? "changed  " + sample.path("key") + " has " + sample.path("actual") + ", not "
                        + sample.path("expected")
                : "extra    " + sample.path("actual");
    }
}
