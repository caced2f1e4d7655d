package io.millrace.serve.pipeline;

import com.fasterxml.jackson.annotation.JsonValue;
import io.millrace.verify.Differences;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compares the tables of a project with what they should hold, for those who ask over HTTP. One run at a time. */
public interface VerifyControl {
    /**
     * @param tables their names; empty for all
     * @param repairs whether CDC tables that differ are copied again
     * @param dismisses whether the earlier differences of a table are forgotten if it can no longer be verified
     * @param rowsPerSecond how fast databases are read; 0 for no limit, null for the server's setting
     */
    record Request(
            List<String> tables,
            boolean repairs,
            boolean dismisses,
            @Nullable Long rowsPerSecond) {}

    /** What a table is compared with. */
    enum Kind {
        /** Its database. */
        CDC,
        /** Its query. */
        VIEW,
        /** What was delivered to it. */
        SINK,
        /** Stands for the tables of a pipeline that does not run here. */
        PIPELINE;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** How the rows were computed that a view should have. */
    enum Method {
        /** By the database that the view was imported from, at one point of its log. */
        DATABASE,

        /** By DuckDB, from the stored rows of its inputs. */
        DUCKDB,
        /** By the engine, from scratch and with this release's plan of the query. */
        FRESH_PLAN;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What is known about a table afterwards. */
    enum Outcome {
        EQUAL,
        DIFFERENT,
        /** It differed, and is equal now. */
        REPAIRED,
        /** There is nothing to compare it with. */
        UNVERIFIABLE,
        /** The comparison did not finish; another attempt may. */
        FAILED;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param reason why it was not verified, or what to do about its differences
     * @param rows null if none were compared. Of a repaired table, as they were before
     * @param method null unless the rows of a view were compared
     * @param lateRows how many rows its pipeline has dropped as late since it started, or the computation from scratch if that dropped more
     */
    record Result(
            String table,
            Kind kind,
            Outcome outcome,
            @Nullable String reason,
            @Nullable Differences rows,
            @Nullable Method method,
            long lateRows) {}

    /**
     * One verification.
     *
     * @param finishedMillis null while it runs
     * @param tables how many it covers
     * @param current the table that is being compared
     * @param rowsRead for that table so far
     * @param results of the tables that are done
     */
    record Run(
            String id,
            long startedMillis,
            @Nullable Long finishedMillis,
            int tables,
            @Nullable String current,
            long rowsRead,
            List<Result> results) {}

    /**
     * Returns at once.
     *
     * @throws io.millrace.data.MillraceException if one is running, or a table is not known
     */
    Run start(Request request);

    /** The one that runs, or else the last of this process; null if there was none. */
    @Nullable
    Run newest();

    /** Ends the one that runs, if any. Its remaining tables fail. */
    void cancel();

    /** Names the tables that differed when they were last compared; null if there are none. */
    @Nullable
    String problem();
}
