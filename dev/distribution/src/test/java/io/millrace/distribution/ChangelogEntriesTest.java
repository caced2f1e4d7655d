package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangelogEntriesTest {
    private static final String BREAK =
            "io.millrace.dataflow.Source$Ingestion: lag(int): long was removed, changed or hidden";

    @ParameterizedTest
    @CsvSource({
        "`Source`, true",
        "`io.millrace.dataflow.Source.Ingestion`, true",
        "`Source.Ingestion#lag(int)`, true",
        "`Source.Ingestion.lag`, true",
        "`Source.Ingestion.lagMillis`, false",
        "`Source.close`, false",
        "`SourceBatch`, false",
        "Source, false"
    })
    void anEntryOfTheNewestReleaseMustNameTheTypeOrTheMember(String entry, boolean isEnough) {
        String changelog = "# Changelog\n\n## Not released yet\n\n### Removed\n\n" + entry
                + " is gone.\n\n## 0.1.0\n\n`Source` is new.\n";

        assertThat(ChangelogEntries.ofNewestRelease(changelog).namesBreak(BREAK))
                .isEqualTo(isEnough);
    }
}
