package io.millrace.expression.code;

import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import io.millrace.expression.runtime.ScalarFunctionCall;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.Literal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Writes expressions as Java statements into the method that is open. Whoever calls {@link #generate} gets terms that
 * are valid until the block closes in which they were generated.
 */
public final class CodeGenerator {
    /** Nodes of an expression above which it moves to a method of its own, below the JIT's limit of 8000 bytecodes. */
    private static final int METHOD_NODES = 48;

    /** Begins what {@link #comment} writes, before the number of the expression. */
    public static final String COMMENT = "// #";

    private final RowType input;
    private final FunctionResolver functions;
    private final Options options;
    private final ClassBody classBody = new ClassBody();
    private MethodBody method = new MethodBody();

    /** Calls whose results are kept by row, and the fields that keep them. */
    private final Map<Call, String> keptValues = new HashMap<>();

    private boolean takesKept;
    private final List<Expression> commented = new ArrayList<>();

    /** Calls so far of functions that may give something else each time. */
    private int volatileCalls;

    public CodeGenerator(RowType input, FunctionResolver functions, Options options) {
        this.input = input;
        this.functions = functions;
        this.options = options;
    }

    public Options options() {
        return options;
    }

    // ---- values

    /** Computes an expression here, unless an enclosing block has done so. */
    public Code generate(Expression expression) {
        return once(expression, () -> compute(expression));
    }

    /** Writes a computation here, unless an enclosing block has one for an equal key. */
    public Code once(Object key, Supplier<Code> computation) {
        Code computed = method.computed(key);
        if (computed == null) {
            int volatileBefore = volatileCalls;
            computed = computation.get();
            if (volatileCalls == volatileBefore) {
                method.remember(key, computed);
            }
        }
        return computed;
    }

    /** Has what is generated from now on keep the values of these calls by row, until {@link #takeKept}. */
    public void keep(Set<Call> calls) {
        calls.forEach(call -> keptValues.put(call, classBody.fieldByRow("Object", "kept")));
    }

    /** Has what is generated from now on take the values that have been kept. */
    public void takeKept() {
        takesKept = true;
    }

    /** What is being computed may be something else the next time: it is computed again wherever it is written. */
    public void computeAgain() {
        volatileCalls++;
    }

    private Code compute(Expression expression) {
        ColumnPath path = ColumnPath.of(expression);
        if (path != null) {
            return column(path, expression.type());
        } else if (expression instanceof Literal literal) {
            return literal(literal);
        } else if (expression instanceof Call call) {
            String values = keptValues.get(call);
            if (values == null) {
                return computeCall(call);
            }
            return takesKept ? keptOrComputed(call, values) : computeAndKeep(call, values);
        } else if (expression instanceof FieldAccess access) {
            return Containers.field(this, generate(access.input()), access.index(), access.type());
        }
        throw new NotNativeException("the expression " + expression);
    }

    private Code computeCall(Call call) {
        return ExpressionSize.of(call) > METHOD_NODES ? outline(call) : call(call);
    }

    private Code computeAndKeep(Call call, String values) {
        int volatileBefore = volatileCalls;
        Code computed = computeCall(call);
        if (volatileCalls == volatileBefore) {
            String kept = computed.neverNull()
                    ? Forms.toKept(computed)
                    : computed.isNull() + " ? NULL : " + Forms.toKept(computed);
            line(values + "[row] = " + kept + ";");
        }
        return computed;
    }

    /** The condition has not computed a call where a branch without it decided. */
    private Code keptOrComputed(Call call, String values) {
        String kept = local("Object", values + "[row]");
        Code result = Containers.declareNull(this, call.type());
        open("if (" + kept + " == null)");
        Code computed = computeCall(call);
        line(result.value() + " = " + computed.value() + ";");
        line(result.isNull() + " = " + computed.isNull() + ";");
        next("else if (" + kept + " != NULL)");
        Containers.assign(this, result, Forms.fromKept(kept, call.type()));
        close();
        return result;
    }

    private Code call(Call call) {
        return functions.resolve(call).generate(new CallSite(this, call));
    }

    private Code column(ColumnPath path, LogicalType type) {
        PhysicalType form = PhysicalType.of(type);
        boolean isNullable = type.isNullable();
        if (path.fields().isEmpty()) {
            LogicalType declared = input.getTypeAt(path.column());
            if (form != PhysicalType.of(declared)) {
                throw new IllegalStateException(
                        "column " + path.column() + " is " + declared + ", the plan reads it as " + type);
            }
            isNullable |= declared.isNullable();
        }
        String name = path.name();
        classBody.readColumn(path, form);
        method.readColumn(name);
        String isNull = isNullable ? local("boolean", "n" + name + " != null && n" + name + "[row]") : Code.NEVER;
        String value = "c" + name + "[row]";
        if (form == PhysicalType.BYTES) {
            value = register();
            line(value + ".set(c" + name + ", s" + name + "[row], e" + name + "[row]);");
        } else if (form == PhysicalType.OBJECT) {
            String javaType = Forms.javaType(type);
            value = local(javaType, "(" + javaType + ") " + value);
        }
        return new Code(value, isNull, type);
    }

    private Code literal(Literal literal) {
        LogicalType type = literal.type();
        if (literal.value() == null) {
            // The cast lets code compile that calls a method of the value, though it never runs.
            return new Code(
                    "((" + Forms.javaType(type) + ") " + Forms.defaultValue(type) + ")", Code.ALWAYS, type, literal);
        }
        return new Code(Literals.term(literal, this), Code.NEVER, type, literal);
    }

    /** Moves an expression to a method of its own, which leaves its result in fields. */
    private Code outline(Call call) {
        MethodBody outer = method;
        method = new MethodBody();
        Code inner = call(call);
        LogicalType type = inner.type();
        String value = classBody.field(Forms.javaType(type), "r", "");
        String isNull = inner.neverNull() ? Code.NEVER : classBody.field("boolean", "rn", "");
        line(value + " = " + inner.value() + ";");
        if (!inner.neverNull()) {
            line(isNull + " = " + inner.isNull() + ";");
        }
        String name = classBody.name("compute");
        classBody.method("private void " + name + "(int row)", method.toString());
        method = outer;
        comment(call);
        line(name + "(row);");
        return new Code(value, isNull, type);
    }

    // ---- statements

    public void line(String line) {
        method.line(line);
    }

    public void open(String header) {
        method.open(header);
    }

    public void next(String header) {
        method.next(header);
    }

    public void close() {
        method.close();
    }

    /** Notes in the code what the following statements compute, by its number among the {@link #commented} and as text. */
    public void comment(Expression expression) {
        String text = expression.toString().replace("*/", "* /").replaceAll("[\\r\\n\\\\]", " ");
        commented.add(expression);
        line(COMMENT + (commented.size() - 1) + " " + (text.length() > 160 ? text.substring(0, 160) + "..." : text));
    }

    public List<Expression> commented() {
        return List.copyOf(commented);
    }

    /** Declares a variable in the open block and returns its name. */
    public String local(String javaType, String initializer) {
        String name = classBody.name("v");
        line(javaType + " " + name + " = " + initializer + ";");
        return name;
    }

    /** A value held in a variable, so that its term is cheap to repeat. */
    public Code localOf(LogicalType type, String isNull, String value) {
        return new Code(local(Forms.javaType(type), value), isNull, type);
    }

    // ---- fields

    /** A field that every instance initializes for itself. */
    public String field(String javaType, String initializer) {
        return classBody.field(javaType, "f", initializer);
    }

    /** A field with an object made now and shared by all instances; must be immutable or thread-safe. */
    public String constant(Object value, String javaType) {
        return classBody.constant(value, javaType);
    }

    /** A call of a function object that every instance makes for itself. */
    public String instance(ScalarFunctionCall.Factory factory) {
        String type = "ScalarFunctionCall";
        int index = classBody.addConstant(factory);
        return classBody.field(type, "u", "own(((" + type + ".Factory) constants[" + index + "]).create())");
    }

    /** A field with an object that every instance makes for itself. */
    public <T> String instance(Supplier<T> factory, Class<T> type) {
        int index = classBody.addConstant(factory);
        String made = "((java.util.function.Supplier) constants[" + index + "]).get()";
        return field("final " + type.getName(), "(" + type.getName() + ") " + made);
    }

    /** A slice of its own for one place in the code. */
    public String register() {
        return classBody.register();
    }

    /** The session time zone as a field. */
    public String timeZone() {
        return classBody.constant(options.sessionTimeZone(), "java.util.TimeZone");
    }

    public String name(String prefix) {
        return classBody.name(prefix);
    }

    // ---- methods and the class

    /** Ends the open method: a loop over rows whose body has been written. Gives it what it reads as locals. */
    public void finishLoop(String signature, String before, String after) {
        String body = classBody.localColumns(method.columns()) + before + method + after;
        classBody.method(signature, body);
        method = new MethodBody();
    }

    public void method(String signature, List<String> lines) {
        classBody.method(signature, ClassBody.lines(lines));
    }

    /** A public method whose statements may be too many for one: see {@link ClassBody#method}. */
    public void method(String name, String parameters, String arguments, List<String> statements, int most) {
        classBody.method(name, parameters, arguments, statements, most);
    }

    public String source(String className) {
        return classBody.source(className);
    }

    public Object[] constants() {
        return classBody.constants();
    }
}
