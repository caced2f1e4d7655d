package io.millrace.expression.code;

import io.millrace.data.PhysicalType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The class being generated: columns it reads, fields, constants that are handed in, and finished methods. */
final class ClassBody {
    private static final String IMPORTS = """
            import io.millrace.data.*;
            import io.millrace.expression.code.ColumnPath;
            import io.millrace.expression.runtime.*;
            import java.util.Arrays;
            import java.util.regex.Pattern;
            import org.apache.flink.table.data.*;
            import org.apache.flink.table.data.binary.*;
            import org.apache.flink.table.functions.SqlLikeUtils;
            import org.apache.flink.table.runtime.functions.*;
            import org.apache.flink.table.utils.DateTimeUtils;
            """;

    /** Columns that one method takes from a batch. */
    private static final int BINDINGS = 100;

    private final Map<String, PhysicalType> columns = new TreeMap<>();
    private final Map<String, ColumnPath> paths = new TreeMap<>();
    private final StringBuilder fields = new StringBuilder();
    private final StringBuilder assignments = new StringBuilder();
    private final List<String> arraysByRow = new ArrayList<>();
    private final List<String> releases = new ArrayList<>();
    private final StringBuilder methods = new StringBuilder();
    private final List<Object> constants = new ArrayList<>();
    private int names;

    String name(String prefix) {
        return prefix + names++;
    }

    /**
     * Notes that a column is read; its arrays are the fields {@code c<name>} and {@code n<name>}, of bytes also {@code s<name>}
     * and {@code e<name>}.
     */
    void readColumn(ColumnPath path, PhysicalType type) {
        columns.put(path.name(), type);
        paths.put(path.name(), path);
    }

    String field(String javaType, String prefix, String initializer) {
        String name = name(prefix);
        fields.append("  private ").append(javaType).append(' ').append(name);
        fields.append(initializer.isEmpty() ? "" : " = " + initializer).append(";\n");
        return name;
    }

    /** A field with a slice. That is cleared after each batch, or an idle operator would keep the bytes of its last one. */
    String register() {
        String name = field("final Slice", "slice", "new Slice()");
        releases.add(name + ".set(Slice.EMPTY, 0, 0);");
        return name;
    }

    /** A field with an array that has a place for each row of a batch, empty when the batch is bound. */
    String fieldByRow(String elementType, String prefix) {
        String name = field(elementType + "[]", prefix, "");
        arraysByRow.add(name + " = new " + elementType + "[input.size()];");
        return name;
    }

    /** A field that holds an object made at compile time. */
    String constant(Object value, String javaType) {
        String name = field("final " + javaType, "k", "");
        assignments.append("    ").append(name).append(" = (").append(javaType).append(") constants[");
        assignments.append(addConstant(value)).append("];\n");
        return name;
    }

    /** Hands in an object and returns its position among the constants. */
    int addConstant(Object value) {
        constants.add(value);
        return constants.size() - 1;
    }

    void method(String signature, String body) {
        methods.append("\n  ").append(signature).append(" {\n").append(body).append("  }\n");
    }

    Object[] constants() {
        return constants.toArray();
    }

    /** Statements that copy the fields of columns to locals of the same names. */
    String localColumns(Iterable<String> names) {
        StringBuilder text = new StringBuilder();
        for (String name : names) {
            PhysicalType type = columns.get(name);
            text.append("    final ").append(arrayType(type)).append(" c" + name + " = this.c" + name + ";\n");
            text.append("    final boolean[] n" + name + " = this.n" + name + ";\n");
            if (type == PhysicalType.BYTES) {
                text.append("    final int[] s" + name + " = this.s" + name + ";\n");
                text.append("    final int[] e" + name + " = this.e" + name + ";\n");
            }
        }
        return text.toString();
    }

    String source(String className) {
        bind();
        StringBuilder text = new StringBuilder(IMPORTS);
        text.append("\npublic final class ").append(className).append(" extends GeneratedCode {\n");
        columns.forEach((name, type) -> {
            text.append("  private ").append(arrayType(type)).append(" c" + name + ";\n");
            text.append("  private boolean[] n" + name + ";\n");
            if (type == PhysicalType.BYTES) {
                text.append("  private int[] s" + name + ";\n");
                text.append("  private int[] e" + name + ";\n");
            }
        });
        text.append(fields).append("\n  public ").append(className).append("(Object[] constants) {\n");
        text.append("    super(constants);\n").append(assignments).append("  }\n");
        return text.append(methods).append("}\n").toString();
    }

    private String read(ColumnPath path) {
        return path.fields().isEmpty()
                ? "input.column(" + path.column() + ")"
                : "((ColumnPath) constants[" + addConstant(path) + "]).in(input)";
    }

    /** Adds the methods that take the columns of a batch, and release them. */
    private void bind() {
        List<String> steps = new ArrayList<>(arraysByRow);
        columns.forEach((name, type) -> steps.add(binding(name, type)));
        method("bind", "Batch input", "input", steps, BINDINGS);

        columns.forEach((name, type) -> (type == PhysicalType.BYTES ? List.of("c", "n", "s", "e") : List.of("c", "n"))
                .forEach(array -> releases.add(array + name + " = null;")));
        method("unbind", "", "", releases, BINDINGS);
    }

    private String binding(String name, PhysicalType type) {
        List<String> lines = new ArrayList<>();
        String column = columnClass(type);
        String accessor = type == PhysicalType.BYTES ? "bytes" : "values";
        lines.add(column + " column" + name + " = (" + column + ") " + read(paths.get(name)) + ";");
        lines.add("c" + name + " = column" + name + "." + accessor + "();");
        lines.add("n" + name + " = column" + name + ".nulls();");
        if (type == PhysicalType.BYTES) {
            lines.add("s" + name + " = column" + name + ".starts();");
            lines.add("e" + name + " = column" + name + ".ends();");
        }
        return String.join("\n    ", lines);
    }

    /**
     * Adds a public method. If its statements are too many for one, they move to methods of their own, which it calls.
     *
     * @param arguments to call those with, which have the same parameters
     */
    void method(String name, String parameters, String arguments, List<String> statements, int most) {
        List<String> calls = statements;
        if (statements.size() > most) {
            calls = new ArrayList<>();
            for (int from = 0; from < statements.size(); from += most) {
                String part = name(name);
                method(
                        "private void " + part + "(" + parameters + ")",
                        lines(statements.subList(from, Math.min(from + most, statements.size()))));
                calls.add(part + "(" + arguments + ");");
            }
        }
        method("public void " + name + "(" + parameters + ")", lines(calls));
    }

    static String lines(List<String> statements) {
        return "    " + String.join("\n    ", statements) + "\n";
    }

    static String arrayType(PhysicalType type) {
        return switch (type) {
            case BOOLEAN -> "boolean[]";
            case INT -> "int[]";
            case LONG -> "long[]";
            case FLOAT -> "float[]";
            case DOUBLE -> "double[]";
            case BYTES -> "byte[]";
            case OBJECT -> "Object[]";
        };
    }

    static String columnClass(PhysicalType type) {
        return switch (type) {
            case BOOLEAN -> "BooleanColumn";
            case INT -> "IntColumn";
            case LONG -> "LongColumn";
            case FLOAT -> "FloatColumn";
            case DOUBLE -> "DoubleColumn";
            case BYTES -> "BytesColumn";
            case OBJECT -> "ObjectColumn";
        };
    }
}
