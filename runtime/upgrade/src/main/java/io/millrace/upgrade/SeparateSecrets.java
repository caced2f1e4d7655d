package io.millrace.upgrade;

import com.fasterxml.jackson.core.JacksonException;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredSecrets;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Takes the passwords out of the plans that releases up to 832a71ce6 have stored; see {@link StoredSecrets}. */
public final class SeparateSecrets implements Migration {
    @Override
    public int format() {
        return 2;
    }

    @Override
    public void run(PipelineStates states, @Nullable Running running) throws IOException {
        for (Path file : PlanFiles.of(states)) {
            try {
                String json = Files.readString(file);
                String separated = StoredSecrets.separate(json, file.resolveSibling(""));
                if (!separated.equals(json)) {
                    PlanFiles.replace(file, separated);
                }
            } catch (JacksonException | CharacterCodingException e) {
                // A damaged plan is reported by its own pipeline, and must not stop the others.
            }
        }
    }
}
