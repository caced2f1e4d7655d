package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.kafka.KafkaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Renames, moves and removals in a project whose topics have lost their oldest events. Each test has tables of its own in one server. */
@Tag("slow")
class RefactoringTest extends RefactoringCase {
    @Test
    void tablesKeepTheirStateWhenTheirFileIsRenamedAndSplit() throws Exception {
        String totals = "CREATE TABLE $totals AS SELECT shop, SUM(cents) AS cents FROM $sales GROUP BY shop;";
        String rest =
                "CREATE TABLE $valid AS SELECT cents FROM $sales WHERE cents > 0; INSERT INTO $hook SELECT cents FROM $sales;";
        begin("a_");
        write("$shop.sql", totals + rest);
        awaitRunning("$shop");
        sell(1, 2);
        awaitRows("$totals", "north 3");
        awaitReceived(1, 2);
        expire("$shop");

        rename("$shop.sql", "$store.sql");
        awaitRunning("$store");
        sell(4);
        awaitRows("$totals", "north 7");

        // While no server runs.
        up.close();
        write("$store.sql", rest);
        write("$sums.sql", totals);
        assertThat(plan(folder).out()).contains("a_sums: ", "It replaces a_store");
        up = new RunningFolder(folder);
        awaitRunning("$sums");
        sell(8);
        awaitRows("$totals", "north 15");

        rename("$store.sql", "$shop.sql");
        awaitRunning("$shop");
        sell(16);
        awaitRows("$totals", "north 31");
        awaitRows("$valid", "1", "2", "4", "8", "16");
        awaitReceived(1, 2, 4, 8, 16);
    }

    @Test
    void aViewKeepsItsWindowsThroughARenameAndChangesOfLayers() throws Exception {
        String hourly = """
                CREATE MATERIALIZED VIEW $%1$s AS SELECT window_start, window_end, SUM(cents) AS cents
                FROM TUMBLE(TABLE $sales, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;
                CREATE MATERIALIZED VIEW $overall AS SELECT SUM(cents) AS cents FROM $%1$s""";
        begin("b_");
        write("$views.sql", hourly.formatted("hourly"));
        awaitRunning("$overall");
        sell(1, 2, 4);
        awaitRows("$overall", "3");
        expire("$hourly");

        write("$views.sql", hourly.formatted("per_hour"));
        awaitSaid("new version of $overall keeps the state");
        sell(8);
        awaitRows("$overall", "7");

        String layered = hourly.formatted("per_hour").replace("TABLE $sales", "TABLE $valid")
                + "; CREATE MATERIALIZED VIEW $valid AS SELECT * FROM $sales WHERE cents > 0";
        write("$views.sql", layered);
        awaitProblem("$per_hour", "waits for a decision", "'$sales' no longer has");

        write("$views.sql", layered.replace(" WHERE cents > 0", ""));
        awaitSaid("$per_hour goes on computing $valid itself");
        sell(16);
        awaitRows("$overall", "15");

        // The other direction: the source is read in place of the layer.
        write("$views.sql", hourly.formatted("per_hour").replace("MATERIALIZED VIEW $per_hour", "VIEW $per_hour"));
        awaitSaid("$per_hour stays materialized, because $overall");
        sell(32);
        awaitRows("$overall", "31");

        write(
                "$views.sql",
                "SET 'millrace.on-change' = 'rebuild';"
                        + hourly.formatted("per_hour").replace("MATERIALIZED VIEW $per_hour", "VIEW $per_hour"));
        awaitSaid("$per_hour is no longer in");
        awaitRows("$overall", "24");
    }

    @Test
    void aViewThatComputesAnExtractedLayerItselfIsStillFilledFromItsState() throws Exception {
        String totals = "CREATE MATERIALIZED VIEW $totals AS SELECT shop, SUM(cents) AS cents FROM %s GROUP BY shop";
        String layered = "CREATE MATERIALIZED VIEW $all AS SELECT * FROM $sales;" + totals.formatted("$all");
        begin("filled_");
        write("$views.sql", totals.formatted("$sales"));
        awaitRunning("$totals");
        sell(1, 2);
        awaitRows("$totals", "north 3");
        expire("$totals");
        write("$views.sql", layered);
        awaitSaid("$totals goes on computing $all itself");

        write("$views.sql", layered.replace("SUM(cents)", "SUM(cents) + 100"));

        awaitRows("$totals", "north 103");
    }

    @Test
    void aRollbackHoldsInAPipelineThatComputesAnExtractedLayerItself() throws Exception {
        String totals =
                "CREATE MATERIALIZED VIEW $totals AS SELECT shop, SUM(cents) + %d AS cents FROM %s GROUP BY shop";
        begin("inlined_");
        write("$totals.sql", totals.formatted(0, "$sales"));
        awaitRunning("$totals");
        sell(1, 2);
        awaitRows("$totals", "north 3");
        expire("$totals");
        write("$all.sql", "CREATE MATERIALIZED VIEW $all AS SELECT * FROM $sales");
        write("$totals.sql", totals.formatted(0, "$all"));
        awaitSaid("$totals goes on computing $all itself");
        write("$totals.sql", totals.formatted(100, "$all"));
        awaitRows("$totals", "north 103");

        up.post(named("/api/pipelines/$totals/rollback"), Map.of());
        awaitRows("$totals", "north 3");

        // Any change of the project has the layers decided again.
        write("$copy.sql", "CREATE MATERIALIZED VIEW $copy AS SELECT * FROM $totals");
        sell(4);
        awaitRows("$copy", "north 7");
        assertThat(up.get(named("/api/pipelines/$totals"))
                        .at("/problem/message")
                        .asText())
                .isEmpty();
    }

    @Test
    void aLayerThatIsKeptForALogOutlastsItsReset() throws Exception {
        String layer = "CREATE MATERIALIZED VIEW $all AS SELECT * FROM $sales";
        begin("kept_");
        write("$layer.sql", layer);
        write("$send.sql", "INSERT INTO $hook SELECT cents FROM $all");
        awaitRunning("$send");
        sell(1, 2);
        awaitReceived(1, 2);
        write("$layer.sql", layer.replace("MATERIALIZED ", ""));
        awaitSaid("$all stays materialized, because $send");

        // As if the server had ended between the reset and the pipeline's next start.
        String broker = up.place().broker();
        up.close();
        PipelineStates states = new PipelineStates(folder.resolve(".millrace/broker/pipelines"), broker);
        boolean wasReadable =
                new StateTransitions(states, new TableTraits(getClass().getClassLoader())).reset(named("$send"));
        up = new RunningFolder(folder);
        assertThat(wasReadable).isTrue();
        sell(4, 8);

        awaitReceived(1, 2, 4, 8);
        awaitRunning("$all");
    }

    @Test
    void readersNoticeNothingWhenTheirTablesAndColumnsAreRenamed() throws Exception {
        String project = """
                CREATE MATERIALIZED VIEW $%1$s AS SELECT shop, cents AS %2$s FROM $sales WHERE cents > 0;
                CREATE TABLE $%3$s AS SELECT shop AS %4$s, SUM(cents) AS cents FROM $sales GROUP BY shop;
                CREATE MATERIALIZED VIEW $both AS SELECT SUM(t.cents) AS cents FROM $%3$s AS t JOIN $sales AS s ON s.shop = t.%4$s""";
        String ship = "INSERT INTO $hook SELECT %2$s FROM $%1$s";
        begin("l_");
        write("$views.sql", project.formatted("valid", "amount", "totals", "store"));
        write("$ship.sql", ship.formatted("valid", "amount"));
        awaitRunning("$both");
        sell(1, 2);
        awaitRows("$both", "6");
        awaitReceived(1, 2);
        expire("$valid", "$views", "$both");

        write("$views.sql", project.formatted("valid", "price", "totals", "branch"));
        write("$ship.sql", ship.formatted("valid", "price"));
        sell(4);
        awaitRows("$both", "21");
        awaitRows("$totals", "north 7");
        awaitReceived(1, 2, 4);

        // The reader is behind, and misses two renames.
        up.post(named("/api/pipelines/$ship/stop"), Map.of());
        sell(8);
        awaitRows("$valid", "north 1", "north 2", "north 4", "north 8");
        write("$views.sql", project.formatted("paid", "price", "sums", "branch"));
        awaitRows("$paid", "north 1", "north 2", "north 4", "north 8");
        awaitRows("$both", "60");
        up.close();
        write("$views.sql", project.formatted("booked", "cost", "sums", "branch"));
        write("$ship.sql", ship.formatted("booked", "cost"));
        up = new RunningFolder(folder);
        RunningFolder.until(
                "it is still stopped", () -> up.text("/api/pipelines").contains("\"stopped\""));
        up.post(named("/api/pipelines/$ship/start"), Map.of());
        sell(16);
        awaitRows("$both", "155");
        awaitRows("$sums", "north 31");
        awaitReceived(1, 2, 4, 8, 16);
    }

    @Test
    @Tag("gate")
    void anySubsetOfLayersIsRenamedInOneEdit() throws Exception {
        String project = """
                CREATE MATERIALIZED VIEW $valid%1$d AS SELECT shop, cents FROM $sales WHERE cents > 0;
                CREATE MATERIALIZED VIEW $pairs%2$d AS SELECT v.shop, s.cents FROM $valid%1$d AS v JOIN $sales AS s ON s.cents = v.cents;
                CREATE TABLE $total%3$d AS SELECT p.shop, SUM(s.cents) AS cents FROM $pairs%2$d AS p JOIN $sales AS s ON s.shop = p.shop GROUP BY p.shop""";
        String ship = "INSERT INTO $hook SELECT cents FROM $pairs%d";
        begin("subset_");
        write("$views.sql", project.formatted(0, 0, 0));
        write("$ship.sql", ship.formatted(0));
        awaitRunning("$views");
        sell(1, 2);
        awaitRows("$total0", "north 6");
        awaitReceived(1, 2);
        expire("$valid0", "$pairs0", "$views");

        write("$views.sql", project.formatted(1, 1, 1));
        write("$ship.sql", ship.formatted(1));
        sell(4);
        awaitRows("$total1", "north 21");
        awaitReceived(1, 2, 4);

        up.close();
        write("$views.sql", project.formatted(2, 2, 1));
        rename("$ship.sql", "$send.sql");
        write("$send.sql", ship.formatted(2));
        assertThat(plan(folder).out()).contains(named("It replaces $pairs1"));
        up = new RunningFolder(folder);
        sell(8);
        awaitRows("$total1", "north 60");
        awaitRows("$pairs2", "north 1", "north 2", "north 4", "north 8");
        awaitReceived(1, 2, 4, 8);
    }

    @Test
    void aViewWhoseNameAndQueryChangeTogetherWaitsAlsoAfterARestart() throws Exception {
        String view = "CREATE MATERIALIZED VIEW $%s AS SELECT SUM(cents) AS cents FROM $sales WHERE cents > %d;";
        begin("net_");
        write("$views.sql", view.formatted("first", 0));
        awaitRunning("$first");
        sell(1, 2);
        awaitRows("$first", "3");
        expire("$first");

        // No state is dropped here, so the added view starts.
        String added = view.formatted("added", -1);
        write("$views.sql", view.formatted("second", 0) + added);
        sell(4);
        awaitRows("$second", "7");
        awaitRows("$added", "4");

        write("$views.sql", view.formatted("third", -2) + added);
        awaitProblem("$third", "waits for a decision", "removed $second", "'$sales' no longer has");
        up.close();
        assertThat(command("plan").out()).contains(named("removed $second"));
        up = new RunningFolder(folder);
        awaitProblem("$third", "waits for a decision");

        assertThat(command("apply", "$third", "--rebuild").exitCode()).isZero();
        awaitRows("$third", "4");
        sell(8);
        awaitRows("$added", "12");
    }

    @Test
    void aReaderThatHasNoSnapshotYetContinuesThroughTheRenameOfAColumn() throws Exception {
        String all = "CREATE MATERIALIZED VIEW $all AS SELECT cents AS %s FROM $sales;";
        String copy = "CREATE MATERIALIZED VIEW $copy AS SELECT %s AS cents FROM $all";
        String rarely = "SET 'execution.checkpointing.interval' = '1 h';";
        begin("young_");
        write("$views.sql", rarely + all.formatted("a") + copy.formatted("a"));
        write("$send.sql", "INSERT INTO $hook SELECT cents FROM $copy");
        awaitRunning("$send");
        sell(1, 2);
        awaitReceived(1, 2);

        write("$views.sql", rarely + all.formatted("b") + copy.formatted("b"));
        awaitSaid("new version of $copy keeps the state");
        sell(4);

        awaitReceived(1, 2, 4);
    }

    @Test
    void joinedFilesKeepTheStateOfBoth() throws Exception {
        String totals = "CREATE TABLE $totals AS SELECT SUM(cents) AS cents FROM $sales;";
        String counts = "CREATE TABLE $counts AS SELECT COUNT(*) AS n FROM $sales;";
        String ship = "INSERT INTO $hook SELECT cents FROM $sales;";
        begin("m_");
        write("$one.sql", totals);
        write("$two.sql", counts + ship);
        awaitRunning("$two");
        sell(1, 2);
        awaitRows("$totals", "3");
        awaitReceived(1, 2);
        expire("$one", "$two");

        write("$two.sql", ship);
        write("$one.sql", totals + counts);
        awaitRunning("$counts");
        sell(4);
        awaitRows("$counts", "3");

        Files.delete(folder.resolve(named("$two.sql")));
        write("$one.sql", totals + counts + ship);
        awaitSaid("$two keeps running");
        sell(8);
        awaitRows("$totals", "15");
        awaitRows("$counts", "4");
        awaitReceived(1, 2, 4, 8);

        write("$one.sql", totals + counts.replace("$counts", "$number") + ship);
        sell(16);
        awaitRows("$number", "5");
    }

    @Test
    void aRenamedViewKeepsItsTotalsAlsoWhenItGetsItsFirstNameBack() throws Exception {
        String views = """
                CREATE MATERIALIZED VIEW $%1$s AS SELECT shop, SUM(cents) AS cents FROM $sales GROUP BY shop;
                CREATE MATERIALIZED VIEW $overall AS SELECT SUM(cents) AS cents FROM $%1$s""";
        begin("f_");
        write("$views.sql", views.formatted("totals"));
        awaitRunning("$overall");
        sell(1, 2);
        awaitRows("$overall", "3");
        expire("$totals");

        write("$views.sql", views.formatted("sums"));
        awaitRunning("$sums");
        sell(4);
        awaitRows("$overall", "7");
        expire("$sums");

        write("$views.sql", views.formatted("totals"));
        awaitRunning("$totals");
        sell(8);
        awaitRows("$totals", "north 15");
        awaitRows("$overall", "15");
    }

    @Test
    void aViewMovesOntoALayerThatHasAllItsEvents() throws Exception {
        String totals = "CREATE MATERIALIZED VIEW $totals AS SELECT SUM(cents) AS cents FROM %s";
        begin("g_");
        write("$large.sql", "CREATE MATERIALIZED VIEW $large AS SELECT cents FROM $sales WHERE cents > 1");
        write("$totals.sql", totals.formatted("$sales"));
        awaitRunning("$large");
        sell(1, 2);
        awaitRows("$totals", "3");
        awaitRows("$large", "2");
        expire("$totals", "$large");

        write("$totals.sql", totals.formatted("$large"));
        awaitRows("$totals", "2");
    }

    @Test
    void aViewThatBeganAfterTheExpiryCanBeEditedAndItsRollbackOutlastsItsFile() throws Exception {
        String valid = "CREATE MATERIALIZED VIEW $valid AS SELECT cents * %d AS cents FROM $sales";
        begin("h_");
        try (Admin admin = KafkaClients.of(up.place().broker(), "test").admin()) {
            admin.createTopics(List.of(new NewTopic(named("$sales"), 1, (short) 1)))
                    .all()
                    .get();
        }
        sell(1);
        expire();
        sell(2);
        write("$valid.sql", valid.formatted(1));
        awaitRows("$valid", "2");
        write("$valid.sql", valid.formatted(10));
        awaitRows("$valid", "20");
        up.post(named("/api/pipelines/$valid/rollback"), Map.of());
        awaitRows("$valid", "2");

        Files.delete(folder.resolve(named("$valid.sql")));
        awaitSaid("$valid has ended");
        write("$valid.sql", valid.formatted(10));
        sell(4);
        awaitRows("$valid", "2", "4");
    }

    @Test
    void aRollbackHoldsWhenItsInputChangesAndAFileThatReturnsTooLateWaits() throws Exception {
        String totals = "CREATE MATERIALIZED VIEW $totals AS SELECT shop, %s AS n FROM $sales GROUP BY shop";
        String scaled = "CREATE MATERIALIZED VIEW $scaled AS SELECT shop, n * %d AS n FROM $totals WHERE shop <> '< >'";
        begin("n_");
        write("$totals.sql", totals.formatted("COUNT(*)"));
        write("$scaled.sql", scaled.formatted(2));
        awaitRunning("$scaled");
        sell(5);
        awaitRows("$scaled", "north 2");
        write("$scaled.sql", scaled.formatted(10));
        awaitRows("$scaled", "north 10");
        up.post(named("/api/pipelines/$scaled/rollback"), Map.of());
        awaitRows("$scaled", "north 2");

        write("$totals.sql", totals.formatted("SUM(CAST(cents AS BIGINT))"));
        sell(1);
        awaitRows("$scaled", "north 12");

        Files.delete(folder.resolve(named("$totals.sql")));
        awaitSaid("$totals has ended");
        sell(2);
        expire();
        write("$totals.sql", totals.formatted("SUM(CAST(cents AS BIGINT))"));
        awaitProblem("$totals", "waits for a decision", "'$sales' no longer has");
    }

    @Test
    void aRolledBackQueryDoesNotReturnWhenAViewThatItUsesChanges() throws Exception {
        String valid = "CREATE VIEW $valid AS SELECT * FROM $sales WHERE cents > %d";
        String scaled = """
                CREATE TABLE $own (n INT) WITH ('connector' = 'kafka', 'topic' = '$own', 'format' = 'json', 'properties.bootstrap.servers' = '${BROKER}');
                CREATE MATERIALIZED VIEW $scaled AS SELECT shop, COUNT(*) * %d AS n FROM $valid GROUP BY shop""";
        begin("held_");
        write("$valid.sql", valid.formatted(0));
        write("$scaled.sql", scaled.formatted(2));
        awaitRunning("$scaled");
        sell(1, 5);
        write("$scaled.sql", scaled.formatted(10));
        awaitRows("$scaled", "north 20");
        up.post(named("/api/pipelines/$scaled/rollback"), Map.of());
        awaitRows("$scaled", "north 4");

        write("$scaled.sql", "-- The factor is wrong.\n" + scaled.formatted(10).replace(" GROUP", " AS v GROUP"));
        awaitSaid("$scaled keeps running: the edit does not change its results");
        write("$valid.sql", valid.formatted(1));
        awaitProblem("$scaled", "was rolled back, and a view or table that it uses has changed");
        sell(7);
        awaitRows("$scaled", "north 6");

        up.post(named("/api/pipelines/$scaled/rollback"), Map.of());
        awaitRows("$scaled", "north 20");
    }

    @Test
    void aLogGetsTheFilesThatCameWhileItMovedAlsoIfAllEarlierOnesAreGone() throws Exception {
        begin("files_");
        Path inbox = Files.createDirectory(folder.resolve("inbox"));
        String send = """
                CREATE TABLE $inbox (cents INT) WITH ('connector' = 'filesystem', 'path' = '%s', 'format' = 'csv', 'source.monitor-interval' = '100 ms');
                INSERT INTO $hook SELECT cents FROM $inbox UNION ALL SELECT cents FROM $sales""".formatted(inbox);
        Path first = Files.writeString(inbox.resolve("1.csv"), "1\n");
        write("$old.sql", send);
        awaitRunning("$old");
        sell(2);
        awaitReceived(1, 2);
        Files.delete(folder.resolve(named("$old.sql")));
        awaitSaid("$old has ended");

        Files.delete(first);
        Files.writeString(inbox.resolve("2.csv"), "4\n");
        write("$new.sql", send);
        sell(8);

        awaitReceived(1, 2, 4, 8);
    }

    @Test
    void aTableThatReturnsToItsFileWaitsIfItWouldHaveLessThanBefore() throws Exception {
        String other = "CREATE TABLE $other AS SELECT COUNT(*) AS n FROM $returns;";
        String totals = "CREATE TABLE $totals AS SELECT %s(cents) AS cents FROM $sales";
        begin("i_");
        write("$returns.sql", "CREATE TABLE $returns WITH ('topic' = '$returns') LIKE $sales");
        write("$shop.sql", other + totals.formatted("SUM"));
        awaitRunning("$shop");
        sell(1);
        awaitRows("$totals", "1");
        expire("$shop");
        write("$shop.sql", other);
        awaitSaid("new version of $shop keeps the state");

        write("$shop.sql", other + totals.formatted("MAX"));
        awaitProblem("$shop", "waits for a decision", "'$sales' no longer has");
    }

    @Test
    void aSinkWaitsBeforeItReadsALayerThatIsStillEmpty() throws Exception {
        begin("j_");
        write("$ship.sql", "INSERT INTO $hook SELECT cents FROM $sales");
        awaitRunning("$ship");
        sell(1);
        awaitReceived(1);

        write(
                "$ship.sql",
                "CREATE MATERIALIZED VIEW $large WITH ('partitions' = '1') AS SELECT cents FROM $sales WHERE cents > 1; INSERT INTO $hook SELECT cents FROM $large");
        awaitProblem("$ship", "waits for a decision", "$hook would get earlier rows");
    }

    @Test
    void aReaderFollowsATableThatGainsAKeyAndThenAnother() throws Exception {
        String views = """
                CREATE MATERIALIZED VIEW $valid AS SELECT %s;
                CREATE MATERIALIZED VIEW $overall AS SELECT MAX(cents) AS cents FROM $valid""";
        begin("k_");
        write("$views.sql", views.formatted("shop, cents FROM $sales"));
        awaitRunning("$overall");
        sell(1, 2);
        awaitRows("$overall", "2");

        write("$views.sql", views.formatted("shop, SUM(cents) AS cents FROM $sales GROUP BY shop"));
        awaitRows("$overall", "3");

        // The topic has had the rows 3 and 7 for one shop. By the next key they would be two rows.
        sell(4);
        awaitRows("$overall", "7");
        write("$views.sql", views.formatted("shop, cents, COUNT(*) AS n FROM $sales GROUP BY shop, cents"));
        awaitRows("$overall", "4");
    }

    @Test
    void readersNeitherRepeatNorLoseRowsWhenTheirTableGoesAwayOrIsReset() throws Exception {
        String valid = "CREATE MATERIALIZED VIEW $valid AS SELECT cents FROM $sales WHERE cents > %d";
        String ship = "INSERT INTO $hook SELECT %s FROM $valid";
        begin("c_");
        write("$valid.sql", valid.formatted(0));
        write("$ship.sql", ship.formatted("cents"));
        awaitRunning("$ship");
        sell(1);
        awaitReceived(1);

        Files.delete(folder.resolve(named("$valid.sql")));
        awaitSaid("$valid has ended");
        assertThat(command("history", "$valid").out()).contains("c_valid (cents) from c_sales");
        sell(2);
        write("$valid.sql", valid.formatted(0));
        awaitReceived(1, 2);

        CommandRun reset = command("reset", "$valid");
        assertThat(reset.err()).contains("c_hook would get earlier rows a second time", "--resend");
        assertThat(reset.exitCode()).isNotZero();

        // A reader that cannot be planned has the same rows behind it.
        up.close();
        write("$valid.sql", valid.formatted(1));
        write("$ship.sql", ship.formatted("typo"));
        up = new RunningFolder(folder);
        awaitProblem("$valid", "waits for a decision", "$hook would get earlier rows");

        // One whose file is away meanwhile asks for itself.
        up.close();
        Files.delete(folder.resolve(named("$ship.sql")));
        up = new RunningFolder(folder);
        awaitRows("$valid", "2");
        write("$ship.sql", ship.formatted("cents"));
        awaitProblem(
                "$ship", "waits for a decision, because the table $valid was rebuilt", "$hook would get earlier rows");
        awaitReceived(1, 2);
        assertThat(command("apply", "--rebuild", "$ship").exitCode()).isZero();
        awaitReceived(1, 2, 2);

        assertThat(command("reset", "--resend", "$valid").exitCode()).isZero();
        awaitReceived(1, 2, 2, 2);
    }

    @Test
    void aResetIsRefusedIfAReaderWouldLoseTheHistoryOfAnotherSource() throws Exception {
        begin("d_");
        write("$views.sql", """
                CREATE MATERIALIZED VIEW $shops AS SELECT DISTINCT shop FROM $sales;
                CREATE MATERIALIZED VIEW $totals AS SELECT SUM(cents) AS cents FROM $sales JOIN $shops USING (shop)""");
        awaitRunning("$totals");
        sell(1, 2);
        awaitRows("$totals", "3");
        expire("$totals");

        CommandRun reset = command("reset", "$shops");
        assertThat(reset.err()).contains("d_totals reads d_shops and cannot be computed again", "no longer has");
        assertThat(reset.exitCode()).isNotZero();
        sell(4);
        awaitRows("$totals", "7");
    }

    @Test
    void theCopyOfAFileSendsNothingUntilTheOriginalIsGone() throws Exception {
        begin("o_");
        write("$first.sql", "INSERT INTO $hook SELECT cents FROM $sales");
        awaitRunning("$first");
        sell(1);
        awaitReceived(1);

        write("$second.sql", "INSERT INTO $hook SELECT cents FROM $sales");
        awaitProblem("$second", "$first writes the same query to the same sink");
        Files.delete(folder.resolve(named("$first.sql")));
        awaitRunning("$second");
        sell(2);
        awaitReceived(1, 2);
    }

    @Test
    void anotherQueryUnderAnotherNameAsksWhetherItContinuesASink() throws Exception {
        begin("e_");
        write("$first.sql", "INSERT INTO $hook SELECT cents FROM $sales");
        awaitRunning("$first");
        sell(1);
        awaitReceived(1);

        Files.delete(folder.resolve(named("$first.sql")));
        write("$second.sql", "INSERT INTO $hook SELECT cents * 10 FROM $sales");
        awaitProblem("$second", "waits for a decision, because $first has written $hook with another query");
        sell(2);
        assertThat(command("apply", "--keep-state", "$second").exitCode()).isZero();
        awaitReceived(1, 20);
    }
}
