package io.millrace.planner.functions;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.CodeArchive;
import io.millrace.planner.text.SourceFiles;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.python.PythonCaller;
import io.millrace.python.PythonException;
import io.millrace.python.PythonFunction;
import io.millrace.python.PythonLimits;
import io.millrace.python.PythonModule;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** A Python function whose module has been imported, which checks the code and tells its signature. */
record PythonDefinition(PythonFunction function, PythonStatement.Signature signature) {
    private static final String INLINE_FILE = PythonModule.INLINE + ".py";

    /** @throws SqlError at the line of Python that is wrong, or else at the statement */
    static PythonDefinition of(SqlStatement statement, SourceFiles sources, PythonLimits limits) {
        PythonStatement syntax = PythonStatement.parse(statement);
        PythonStatement.Signature declared = syntax.signature();
        String target = syntax.target().value();
        String name = (declared == null ? target : statement.definedName().orElseThrow()).replaceFirst(".*\\.", "");
        PythonModule module = module(statement, syntax, name, sources);
        try {
            JsonNode described = PythonCaller.describe(
                    module,
                    name,
                    declared == null ? null : declared.parameters().size(),
                    limits);
            PythonStatement.Signature signature = declared == null ? signature(described) : declared;
            return new PythonDefinition(
                    new PythonFunction(
                            module,
                            name,
                            signature.parameters().stream()
                                    .map(parameter -> parameter.getType().asSerializableString())
                                    .toList(),
                            (signature.isTable() ? new ArrayType(signature.result()) : signature.result())
                                    .asSerializableString(),
                            syntax.isStrict()),
                    signature);
        } catch (PythonException e) {
            throw placed(e, statement, sources, module);
        } catch (IllegalArgumentException e) {
            throw SourceFunctions.error(
                    statement,
                    String.valueOf(e.getMessage()),
                    "Name a type of PostgreSQL, such as \"integer\" or \"text[]\".");
        }
    }

    private static PythonModule module(
            SqlStatement statement, PythonStatement syntax, String name, SourceFiles sources) {
        String project = sources.project().toAbsolutePath().normalize().toString();
        String target = syntax.target().value();
        PythonStatement.Signature declared = syntax.signature();
        if (declared == null && sources.files().isEmpty()) {
            throw SourceFunctions.error(
                    statement,
                    "There is no file functions/" + target.replaceFirst("\\..*", ".py"),
                    "Put the module there.");
        } else if (declared == null) {
            return new PythonModule(
                    target.substring(0, target.lastIndexOf('.')),
                    CodeArchive.of(sources.digest(), sources.files()),
                    null,
                    project);
        }
        Map<String, byte[]> files = new HashMap<>(sources.files());
        files.put(INLINE_FILE, target.replace("\r\n", "\n").getBytes(UTF_8));
        return new PythonModule(
                PythonModule.INLINE,
                CodeArchive.of(SourceFiles.of(sources.project(), files, null).digest(), files),
                new PythonModule.Inline(
                        name,
                        declared.parameters().stream()
                                .map(RowType.RowField::getName)
                                .toList(),
                        new File(statement.file().name()).getName(),
                        statement.position(syntax.target()).line()),
                project);
    }

    private static PythonStatement.Signature signature(JsonNode described) {
        List<RowType.RowField> parameters = new ArrayList<>();
        described
                .path("parameters")
                .forEach(type -> parameters.add(new RowType.RowField("arg" + (parameters.size() + 1), type(type))));
        if (described.has("result")) {
            return new PythonStatement.Signature(parameters, type(described.path("result")), false);
        }
        return PythonStatement.Signature.setOf(
                parameters,
                described.has("setOf")
                        ? type(described.path("setOf"))
                        : new RowType(described.path("columns").properties().stream()
                                .map(column -> new RowType.RowField(column.getKey(), type(column.getValue())))
                                .toList()));
    }

    private static LogicalType type(JsonNode name) {
        return PythonStatement.type(name.asText(), SqlDialect.POSTGRES);
    }

    /** It keeps its code, which says that planning may succeed later: after a package is installed, for example. */
    private static SqlError placed(
            PythonException error, SqlStatement statement, SourceFiles sources, PythonModule module) {
        String path = error.file();
        if (path == null) {
            return new SqlError(
                    error.code(),
                    statement.file(),
                    statement.position(statement.nameToken()),
                    "Function '" + statement.definedName().orElseThrow() + "' cannot be used: " + error.reason(),
                    error.hint(),
                    null);
        }
        PythonModule.Inline inline = path.equals(INLINE_FILE) ? module.inline() : null;
        SqlFile file = inline == null ? sources.text(path) : statement.file();
        String text = file.text();
        int start = 0;
        for (int skipped = error.line() - 1 + (inline == null ? 0 : inline.line() - 1); skipped > 0; skipped--) {
            start = Math.max(start, text.indexOf('\n', start) + 1);
        }
        return new SqlError(
                error.code(),
                file,
                SourceText.positionInFile(file, start, text.length()),
                error.reason(),
                error.hint(),
                null);
    }
}
