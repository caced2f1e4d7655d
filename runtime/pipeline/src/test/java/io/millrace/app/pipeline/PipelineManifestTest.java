package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.UnusableStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Samples of the manifest, and of the files that it has replaced. */
class PipelineManifestTest {
    private static final String A = "aaaaaaaaaaaaaaaa";
    private static final String B = "bbbbbbbbbbbbbbbb";
    private static final String C = "cccccccccccccccc";
    private static final String D = "dddddddddddddddd";
    private static final KnownLineages LINEAGES =
            new KnownLineages(Set.of("6f1c"), false, Map.of(A, "2026-03-02T09:14:07Z"));

    private static final String FORMAT_1 = """
            {"format": 1,
             "versions": {"current": "aaaaaaaaaaaaaaaa", "next": "bbbbbbbbbbbbbbbb", "before": "cccccccccccccccc",
                          "undone": "", "older": ["dddddddddddddddd"]},
             "folders": {"aaaaaaaaaaaaaaaa": "aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb": "bbbbbbbbbbbbbbbb-2"},
             "delivered": ["0b0e8c52-7d0c-4a43-9d0e-3f1f6f2a9b11"],
             "moved": ["4a0e104e-346b-34d4-af40-59c795b79a02"],
             "move": {"version": "bbbbbbbbbbbbbbbb", "from": {"store": ["f6e86f45-6c32-3dde-a811-2c181287b22e"]}},
             "lineages": {"lineages": ["6f1c"], "acceptsAny": false, "stamps": {"aaaaaaaaaaaaaaaa": "2026-03-02T09:14:07Z"}},
             "removal": {"sinceMillis": 1772442847000, "isStateDeleted": true}}""";

    @TempDir
    private Path folder;

    @Test
    void readsAndWritesTheFirstFormat() throws IOException {
        Files.writeString(folder.resolve("manifest.json"), FORMAT_1);

        PipelineManifest manifest = new PipelineFolder(folder).manifest();

        assertThat(manifest)
                .isEqualTo(new PipelineManifest(
                        1,
                        new PipelineVersions(A, B, C, "", List.of(D)),
                        Map.of(A, A, B, B + "-2"),
                        List.of("0b0e8c52-7d0c-4a43-9d0e-3f1f6f2a9b11"),
                        Set.of("4a0e104e-346b-34d4-af40-59c795b79a02"),
                        new PipelineManifest.Move(B, Map.of("store", Set.of("f6e86f45-6c32-3dde-a811-2c181287b22e"))),
                        LINEAGES,
                        new Removal(1772442847000L, true),
                        null));
        assertThat(Json.mapper().readTree(manifest.toBytes()))
                .isEqualTo(Json.mapper().readTree(FORMAT_1));
    }

    @Test
    void readsThePipelinesThatCameWithARemoval() throws IOException {
        Files.writeString(
                folder.resolve("manifest.json"),
                FORMAT_1.replace("\"sinceMillis\"", "\"added\": [\"net\"], \"sinceMillis\""));

        assertThat(new PipelineFolder(folder).manifest().removal())
                .isEqualTo(new Removal(1772442847000L, true, List.of("net")));
    }

    @Test
    void readsWhatARollbackHasRejected() throws IOException {
        Files.writeString(folder.resolve("manifest.json"), FORMAT_1.replace("\"format\": 1,", """
                "format": 1, "rollback": {"inFile": {"plan": "p", "file": "f", "sql": "s"}, "sql": "r", "isOwnEdit": true},"""));

        assertThat(new PipelineFolder(folder).manifest().rollback())
                .isEqualTo(new Rollback(new Rollback.Digests("p", "f", "s"), "r", true));
    }

    @Test
    void readsTheSummaryOfAnExpiredState() throws IOException {
        Files.writeString(folder.resolve("progress.json"), """
                {"format":1,"progress":{"lineage":"first","epoch":3,"arrived":4,
                 "sources":{"Source orders":{"positions":{"orders-0":10},"lastEvents":{},"notes":"noted","watermark":5}},
                 "steps":[{"epoch":4,
                  "changes":{"Source orders":{"positions":{"orders-0":14},"lastEvents":{},"notes":"","watermark":0}},
                  "ranges":{"Source orders":[{"split":"orders-0","from":10,"to":14,"events":3}]}}]}}""");

        assertThat(StoredProgress.read(folder).coverage(List.of("orders")))
                .containsExactly(new SourceCoverage(
                        "noted", Map.of("orders-0", 10L), List.of(new SourceCoverage.Range("orders-0", 10, 14, 3))));
    }

    @Test
    void aLaterFormatIsReportedAndLeftAlone() throws IOException {
        String later = FORMAT_1.replace("\"format\": 1", "\"format\": 2");
        Path file = Files.writeString(folder.resolve("manifest.json"), later);

        assertThatThrownBy(() -> new PipelineFolder(folder).update(manifest -> manifest))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("has the format 2");
        assertThat(file).hasContent(later);
    }
}
