package io.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartOffsetsTest {
    private static final String STORED = """
            {"version": 1, "tables": {"scans": {"topic": "scans", "topicId": "x", "offsets": {"0": 7, "1": 2}}}}""";
    private static final String PLAN = """
            {"nodes": [{"id": 1, "type": "stream-exec-table-source-scan_2", "scanTableSource": {"table": {
              "identifier": "`c`.`d`.`scans`", "resolvedTable": {"options": {"connector": "kafka", "topic": "scans"}}}}},
              {"id": 2, "type": "stream-exec-calc_1"}]}""";

    @TempDir
    private Path folder;

    @Test
    void theyHoldForAPlanWithoutStateUntilItsFirstSnapshot() throws Exception {
        Path file = Files.writeString(folder.resolve("start-offsets.json"), STORED);

        assertThat(StartOffsets.applyTo(PLAN, folder, false))
                .contains("\"scan.startup.specific-offsets\":\"partition:0,offset:7;partition:1,offset:2\"");
        assertThat(StartOffsets.applyTo(PLAN.replace(": \"scans\"", ": \"other\""), folder, false))
                .doesNotContain("specific-offsets");
        assertThatThrownBy(() -> StartOffsets.applyTo(PLAN.replace("calc", "group-aggregate"), folder, false))
                .hasMessageContaining("needs earlier events");
        assertThat(StartOffsets.applyTo(PLAN, folder, true)).isEqualTo(PLAN);
        assertThat(file).doesNotExist();
    }
}
