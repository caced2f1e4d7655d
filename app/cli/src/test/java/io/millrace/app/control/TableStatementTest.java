package io.millrace.app.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandRun;
import io.millrace.planner.text.SqlDialect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class TableStatementTest {
    private static final String COLUMNS =
            "`user` STRING NOT NULL, `Paid` BOOLEAN, b TINYINT, d DECIMAL(10, 2), f FLOAT, g DOUBLE,"
                    + " bytes_ BYTES, t TIME(3), ts TIMESTAMP(3), at_ TIMESTAMP_LTZ(6), m MAP<STRING, ARRAY<INT>>,"
                    + " r ARRAY<ROW<`order` DATE, inner_ ROW<n BIGINT, s ARRAY<STRING>>>>";

    @ParameterizedTest
    @EnumSource
    void itIsValidInTheProject(SqlDialect dialect, @TempDir Path folder) throws IOException {
        String sales = TableStatement.ofJson("new-sales", COLUMNS, dialect);
        String grids = TableStatement.ofJson("grids", "cells ARRAY<ARRAY<INT>>", dialect);
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: " + dialect);
        Files.writeString(
                folder.resolve("a.sql"),
                grids + sales + "CREATE MATERIALIZED VIEW s AS SELECT * FROM " + dialect.quoted("new-sales")
                        + "; CREATE MATERIALIZED VIEW g AS SELECT * FROM grids;");

        assertThat(sales).doesNotContain("SET");
        assertThat(CommandRun.succeed("check", folder.toString())).startsWith("0 errors");
    }
}
