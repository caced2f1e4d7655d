package io.millrace.app;

import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A project in PostgreSQL's dialect whose environment has pyarrow, NumPy and scikit-learn. */
public final class PythonProject {
    private PythonProject() {}

    public static Path interpreter() {
        return RequiredProgram.findFromCondaForge("pyarrow scikit-learn", "functions/bin/python");
    }

    static TestProjectFolder in(Path folder) throws IOException {
        Files.createSymbolicLink(
                Files.createDirectories(folder.resolve(".venv/bin")).resolve("python"),
                interpreter().toAbsolutePath());
        return new TestProjectFolder(folder).with("millrace.yaml", "dialect: postgres\n");
    }
}
