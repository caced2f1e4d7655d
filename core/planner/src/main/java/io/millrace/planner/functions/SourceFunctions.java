package io.millrace.planner.functions;

import io.millrace.base.CodeArchive;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.PythonDeclaration;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.FunctionCode;
import io.millrace.planner.result.FunctionSources;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SourceFiles;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.python.ArrowTypes;
import io.millrace.python.PythonFunction;
import io.millrace.python.PythonLimits;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Declares the functions of a script that come as source code, and gives its plans that code. */
public final class SourceFunctions {
    private final FlinkEnvironment flink;
    private final List<Path> libraries;
    private final ClassLoader libraryClasses;
    private final Map<String, PythonFunction> python = new TreeMap<>();
    private final Map<String, CodeArchive> java = new TreeMap<>();

    public SourceFunctions(FlinkEnvironment flink, List<Path> libraries, ClassLoader libraryClasses) {
        this.flink = flink;
        this.libraries = libraries;
        this.libraryClasses = libraryClasses;
    }

    static SqlError error(SqlStatement definition, String reason, @Nullable String hint) {
        Token name = definition.nameToken();
        return SqlError.in(definition, name, "Function '" + name.value() + "' cannot be used. " + reason, hint);
    }

    private static SourceFiles complete(SqlStatement definition, SourceFiles sources) {
        String problem = sources.problem();
        if (problem != null) {
            throw error(definition, problem, "Keep large data outside functions/, and open it by its absolute path.");
        }
        return sources;
    }

    /** Runs a statement if it creates or drops a Python function; returns whether it did. */
    public boolean definePython(SqlStatement statement) {
        if (!statement.isPythonFunction()) {
            return statement.kind() == StatementKind.DROP
                    && statement.head().noun().equals("FUNCTION")
                    && dropPython(statement.nameToken().value());
        }
        var unused = PythonStatement.parse(statement);
        String name = statement.definedName().orElseThrow().toLowerCase(Locale.ROOT);
        if (python.containsKey(name) && !statement.head().has("REPLACE")) {
            if (statement.head().isConditional()) {
                return true;
            }
            throw error(statement, "It is defined twice", "Functions cannot be overloaded: give each its own name.");
        }
        // A statement outside any project belongs to the current folder.
        SourceFiles sources = statement
                .sourceFiles()
                .or(() -> FunctionFolder.NONE.attachTo(statement).sourceFiles())
                .orElseThrow();
        PythonDefinition defined =
                PythonDefinition.of(statement, complete(statement, sources), PythonLimits.of(flink.getConfig()));
        PythonStatement.Signature signature = defined.signature();
        flink.functions().dropTemporarySystemFunction(name, true);
        flink.functions()
                .registerTemporarySystemFunction(
                        name,
                        new PythonDeclaration(name, ArrowTypes.parametersOf(defined.function()), signature.result())
                                .asFunction(signature.isTable()),
                        false);
        python.put(name, defined.function());
        return true;
    }

    /** Returns whether there was such a function. */
    public boolean dropPython(String name) {
        return python.remove(name.toLowerCase(Locale.ROOT)) != null
                && flink.functions().dropTemporarySystemFunction(name, true);
    }

    /**
     * Compiles the class that a {@code CREATE FUNCTION} names, if the project has its source and no jar has the class.
     *
     * @param jars those of earlier statements
     */
    public void compileJava(SqlStatement statement, Collection<String> jars) {
        SourceFiles sources = statement.sourceFiles().orElse(null);
        if (sources == null || statement.isPythonFunction()) {
            return;
        }
        String className = statement.literalsAfter("AS").get(0);
        String classFile = className.replace('.', '/') + ".class";
        List<String> named = Stream.concat(jars.stream(), statement.literalsAfter("JAR").stream())
                .toList();
        if (PlannedScript.classLoader(named, libraryClasses).getResource(classFile) != null) {
            return;
        }
        CodeArchive compiled = JavaSources.compile(
                statement,
                complete(statement, sources),
                Stream.concat(libraries.stream().map(Path::toString), named.stream())
                        .toList());
        if (!compiled.files().containsKey(classFile)) {
            throw error(
                    statement,
                    "Its source file has no class " + className,
                    "Name the class with the package that the file declares.");
        } else if (!java.computeIfAbsent(className, key -> compiled).equals(compiled)) {
            throw error(
                    statement,
                    "Class " + className + " has changed since this session loaded it",
                    "Start a new session.");
        }
        flink.addJar(compiled.jar());
    }

    /** The Java classes so far. */
    public FunctionSources compiled() {
        return new FunctionSources(Map.of(), java);
    }

    /** Null if the plan needs no source code. */
    public @Nullable FunctionCode codeOf(List<FunctionIdentifier> functions) {
        Map<String, PythonFunction> called = new TreeMap<>();
        for (FunctionIdentifier function : functions) {
            if (function instanceof FunctionIdentifier.Python it) {
                called.put(it.name(), pythonFunction(it.name()));
            }
        }
        return FunctionCode.of(Map.of(), new FunctionSources(called, java));
    }

    private PythonFunction pythonFunction(String name) {
        PythonFunction function = python.get(name);
        if (function == null) {
            throw new MillraceException(
                    ErrorCode.SQL,
                    "Function '" + name + "' is dropped, but a query still calls it",
                    "Remove the DROP.",
                    null);
        }
        return function;
    }
}
