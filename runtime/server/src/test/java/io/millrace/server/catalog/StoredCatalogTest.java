package io.millrace.server.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.edit.StoredSequences;
import io.millrace.plan.OnChange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Entries of the first format, which every later release has to read. */
class StoredCatalogTest {
    private static final List<byte[]> ENTRIES =
            Stream.of("""
            {"format":1,"revision":7,"records":[],"snapshot":{"revision":7,
             "files":{"a.sql":{"text":"one","earlier":[""],"isAdopted":false,"revision":3}},
             "documents":{"users":{"text":"{}","revision":2}},
             "pipelines":{"p":{"flags":["STOPPED","MAY_RESTART","STARTS_EMPTY","KEEPS_OLD_STATE"],"choice":{"version":"v","onChange":"REBUILD"}}},
             "transactions":{"t":{"witness":null,"isAbandoned":false,"undo":[{"onCommit":[{"type":"delete-topic","topic":"c"}],
              "onRollback":[{"type":"restore-rows","table":"a","copy":"c","version":"v","topicId":"i"}]}]}},
             "pending":[{"type":"write-files","edits":[{"path":"b.sql","before":null,"after":"two"}]}]}}""", """
            {"format":1,"revision":8,"snapshot":null,"records":[{"type":"step-done"},
             {"type":"add-steps","steps":[{"type":"set-sequence","name":"s","position":{"value":5,"isUsed":true}},
              {"type":"set-protection","table":"a","protection":null},{"type":"drop-policy","table":"a","policy":"q"}]},
             {"type":"add-undo","transaction":"u","undo":{"onRollback":[{"type":"delete-table","table":"b","pipeline":null}],"onCommit":[]}},
             {"type":"roll-back","transaction":"u","depth":0},{"type":"commit","transaction":"w"},
             {"type":"prepare","transaction":"t","witness":{"table":"versions","key":"1","offset":4}},{"type":"abandon","transaction":"t"},
             {"type":"adopt-file","path":"a.sql","text":"three"},{"type":"set-document","name":"policies","text":"[]"},
             {"type":"set-orders","pipeline":"q","orders":{"flags":["STOPPED"],"choice":null}}]}""").map(json -> json.getBytes(UTF_8)).toList();

    @Test
    void readsEveryRecordAndStep() {
        CatalogImage image = CatalogEntry.replay(ENTRIES);

        assertThat(image.files())
                .isEqualTo(Map.of(
                        "a.sql", new DefinedFile("three", List.of("", "f97c5d29-941b-3b1b-afda-b0874906ab82"), true, 8),
                        "b.sql", new DefinedFile("two", List.of(""), false, 8)));
        assertThat(image.documents()).containsOnlyKeys("users", "policies");
        assertThat(image.orders("p").choice()).isEqualTo(new PipelineOrders.Choice("v", OnChange.REBUILD));
        assertThat(image.orders("q").flags()).containsExactly(PipelineOrders.Flag.STOPPED);
        assertThat(image.pending())
                .containsExactly(
                        new Step.SetSequence("s", new StoredSequences.Position(5, true)),
                        new Step.SetProtection("a", null),
                        new Step.DropPolicy("a", "q"),
                        new Step.DeleteTable("b", null));
        assertThat(Stream.of("a", "b", "c", "versions").filter(image::locks)).containsExactly("a", "b", "versions");
        assertThat(CatalogEntry.replay(List.of(CatalogEntry.ofSnapshot(image)))).isEqualTo(image);
    }

    @Test
    void readsTheStepsOfACommit() {
        CatalogImage image = CatalogEntry.replay(List.of(ENTRIES.get(0), """
                {"format":1,"revision":8,"snapshot":null,"records":[{"type":"step-done"},
                  {"type":"add-undo","transaction":"u","undo":{"onRollback":[],"onCommit":[
                    {"type":"write-rows","table":"a","copy":"c"},{"type":"write-rows","table":"b","copy":null}]}},
                  {"type":"commit","transaction":"u"}]}""".getBytes(UTF_8)));
        assertThat(image.pending()).containsExactly(new Step.WriteRows("a", "c"), new Step.WriteRows("b", null));
    }

    @Test
    void readsTheStepThatDropsPrivileges() {
        CatalogImage image = CatalogEntry.replay(List.of(ENTRIES.get(0), """
        {"format":1,"revision":8,"snapshot":null,"records":[{"type":"step-done"},
         {"type":"add-steps","steps":[{"type":"drop-privileges","relation":"a"}]}]}""".getBytes(UTF_8)));

        assertThat(image.pending()).containsExactly(new Step.DropPrivileges("a"));
    }

    @Test
    void readsIdentities() {
        CatalogImage image = CatalogEntry.replay(
                Stream.of("""
                {"format":1,"revision":1,"records":[],"snapshot":{"revision":1,"files":{},"documents":{},"transactions":{},
                  "pipelines":{"p":{"flags":["RESTARTS"],"choice":null}},"pending":[{"type":"rename","from":"b","to":"c"}],
                  "identities":{"a":{"id":"b","formerName":null},"b":{"id":"a","formerName":"a"}}}}""", """
                {"format":1,"revision":2,"snapshot":null,"records":[{"type":"step-done"},{"type":"rename-relation","from":"c","to":"d"}]}""").map(json -> json.getBytes(UTF_8)).toList());
        assertThat(Stream.of("a", "b", "c", "d", "e").map(image::idOf)).containsExactly("b", "c", "d", "a", "e");
    }

    @Test
    void ignoresLateEntriesAndRefusesGapsAndNewerFormats() {
        assertThat(CatalogEntry.replay(List.of(ENTRIES.get(0), ENTRIES.get(1), ENTRIES.get(0), ENTRIES.get(1))))
                .isEqualTo(CatalogEntry.replay(ENTRIES));
        assertThatThrownBy(() -> CatalogEntry.replay(ENTRIES.subList(1, 2))).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> CatalogEntry.replay(List.of("{\"format\":2}".getBytes(UTF_8))))
                .hasMessageContaining("newer release");
    }

    @Test
    void tellsAnEditFromAnOldCheckout() {
        DefinedFile altered = DefinedFile.original("old").changedTo("altered", false, 5);

        assertThat(FileRecovery.of(altered, "old", 0)).isEqualTo(FileRecovery.RESTORE);
        assertThat(FileRecovery.of(altered, "old", 5)).isEqualTo(FileRecovery.ADOPT);
        assertThat(FileRecovery.of(altered, null, 5)).isEqualTo(FileRecovery.ADOPT);
        assertThat(FileRecovery.of(altered, "other", 4)).isEqualTo(FileRecovery.CONFLICT);
        assertThat(FileRecovery.of(altered.changedTo("merged", true, 6), "other", 0))
                .isEqualTo(FileRecovery.ADOPT);
    }
}
