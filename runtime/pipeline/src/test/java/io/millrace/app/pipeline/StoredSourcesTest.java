package io.millrace.app.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.CodeArchive;
import io.millrace.base.Json;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.text.SourceFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The code in a stored plan stays readable, and keeps its digest: another one would be an edit of every caller. */
class StoredSourcesTest {
    private static final String STORED = """
            {"digests": {"f": "[6646eac06fa81e4447cc51a1f304c71f, m, f, [], [], BIGINT, false]"}, "isAssumed": false, "sources": {"java": {}, "python": {"f": {
              "module": {"name": "m", "inline": null, "project": "/srv/shop", "archive": {"digest": "6646eac06fa81e4447cc51a1f304c71f",
                "zip": "UEsDBBQAAAAAAAAAIVBiAlAkCwAAAAsAAAAEAAAAbS5weWRlZiBmKCk6IDEKUEsBAhQDFAAAAAAAAAAhUGICUCQLAAAACwAAAAQAAAAAAAAAAAAAAIABAAAAAG0ucHlQSwUGAAAAAAEAAQAyAAAALQAAAAAA"}},
              "name": "f", "parameters": [], "result": "BIGINT", "isStrict": false}}}}
            """;

    @Test
    void theFirstFormatIsRead() throws IOException {
        FunctionCode code = Json.mapper().readValue(STORED, FunctionCode.class);
        CodeArchive archive = code.sources().python().get("f").module().archive();

        assertThat(archive.files().get("m.py")).asString(UTF_8).isEqualTo("def f(): 1\n");
        assertThat(SourceFiles.of(Path.of(""), archive.files(), null).digest()).isEqualTo(archive.digest());
        assertThat(FunctionCode.of(Map.of(), code.sources())).isEqualTo(code);
    }
}
