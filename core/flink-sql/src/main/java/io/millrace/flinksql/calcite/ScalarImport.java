package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.isSameType;
import static io.millrace.optimizer.logical.Scalars.nullOf;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.PatternReference;
import io.millrace.plan.expression.Symbol;
import io.millrace.plan.expression.TableArgument;
import io.millrace.plan.json.LiteralReader;
import io.millrace.planner.logical.JavaFunctions;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.calcite.avatica.util.ByteString;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexFieldAccess;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexPatternFieldRef;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSyntax;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.util.ImmutableIntList;
import org.apache.calcite.util.NlsString;
import org.apache.flink.table.catalog.ContextResolvedFunction;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.BuiltInFunctionDefinition;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;
import org.apache.flink.table.planner.calcite.RexTableArgCall;
import org.apache.flink.table.planner.functions.bridging.BridgingSqlAggFunction;
import org.apache.flink.table.planner.functions.bridging.BridgingSqlFunction;
import org.apache.flink.table.planner.functions.sql.BuiltInSqlOperator;
import org.apache.flink.table.planner.typeutils.LogicalRelDataTypeConverter;
import org.apache.flink.table.planner.typeutils.SymbolUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Converts Calcite's types, literals and calls. */
final class ScalarImport {
    private final PlanningContext context;
    private final DataTypeFactory typeFactory;
    private final RexBuilder builder;
    private final Map<RelDataType, LogicalType> types = new HashMap<>();

    ScalarImport(PlanningContext context, DataTypeFactory typeFactory, RexBuilder builder) {
        this.context = context;
        this.typeFactory = typeFactory;
        this.builder = builder;
    }

    /** Keeps what Calcite says about time attributes. */
    LogicalType declaredType(RelDataType type) {
        return types.computeIfAbsent(
                type,
                key -> hasVariant(type)
                        ? FlinkTypeFactory.toLogicalType(type)
                        : LogicalRelDataTypeConverter.toLogicalType(type, typeFactory));
    }

    /** The exact converter lacks this type (FLINK-40255). */
    static boolean hasVariant(@Nullable RelDataType type) {
        return type != null
                && (type.getSqlTypeName() == SqlTypeName.VARIANT
                        || hasVariant(type.getComponentType())
                        || hasVariant(type.getValueType())
                        || (type.isStruct()
                                && type.getFieldList().stream().anyMatch(field -> hasVariant(field.getType()))));
    }

    LogicalType type(RelDataType type) {
        return TimeAttributes.regular(declaredType(type));
    }

    List<Column> columns(List<RelDataTypeField> fields) {
        return map(fields, field -> context.column(field.getName(), type(field.getType())));
    }

    /** For an expression that reads fields by their positions, such as a computed column. */
    Expression positional(RexNode node) {
        if (node instanceof RexPatternFieldRef field) {
            return new PatternReference(field.getAlpha(), field.getIndex(), declaredType(field.getType()));
        } else if (node instanceof RexInputRef field) {
            return new InputReference(field.getIndex(), declaredType(field.getType()));
        } else if (node instanceof RexTableArgCall table) {
            return new TableArgument(
                    table.getInputIndex(),
                    ImmutableIntList.of(table.getPartitionKeys()),
                    ImmutableIntList.of(table.getOrderKeys()),
                    map(List.of(table.getSortOrder()), Enum::name),
                    declaredType(table.getType()));
        }
        return convert(node, operand -> TimeAttributes.materialized(positional(operand)));
    }

    /** Converts a literal, a call or the access to a field of a row. */
    Expression convert(RexNode node, Function<RexNode, Expression> ofOperand) {
        if (node instanceof RexLiteral literal) {
            return literal(literal);
        } else if (node instanceof RexFieldAccess access) {
            Expression row = ofOperand.apply(access.getReferenceExpr());
            int index = access.getField().getIndex();
            LogicalType type = LogicalTypeChecks.getFieldTypes(row.type()).get(index);
            return new FieldAccess(
                    row,
                    index,
                    LogicalTypeChecks.getFieldNames(row.type()).get(index),
                    row.type().isNullable() ? type.copy(true) : type);
        }
        if (!(node instanceof RexCall call)) {
            throw new PlanningException(
                    PlanningException.Clause.QUERY,
                    "The expression " + node + " has no value here",
                    "Write a constant in place of a parameter.");
        }
        if (call.isA(SqlKind.SEARCH)) {
            return ofOperand.apply(RexUtil.expandSearch(builder, null, call));
        }
        List<Expression> operands = map(call.getOperands(), ofOperand);
        // Calcite casts a time attribute to change its nullability.
        if (call.isA(SqlKind.AS)
                || (call.isA(SqlKind.CAST)
                        && FlinkTypeFactory.isTimeIndicatorType(call.getType())
                        && isSameType(operands.get(0).type(), type(call.getType())))) {
            return operands.get(0);
        }
        // Its types miss some NULLs, such as those of a grand total over no rows.
        boolean getsOtherNulls = zip(
                                operands,
                                call.getOperands(),
                                (ours, its) -> ours.type().isNullable()
                                        && !its.getType().isNullable())
                        .contains(true)
                && call.getOperator().getSyntax() != SqlSyntax.POSTFIX;
        LogicalType type = type(call.getType());
        return new Call(function(call.getOperator()), operands, getsOtherNulls ? type.copy(true) : type);
    }

    private Expression literal(RexLiteral literal) {
        if (literal.getValue() instanceof Enum<?> keyword) {
            SymbolUtil.SerializableSymbol symbol = SymbolUtil.calciteToSerializable(keyword);
            return new Symbol(symbol.getKind(), symbol.getValue(), type(literal.getType()));
        }
        return literal(literal, type(literal.getType()));
    }

    static Literal literal(RexLiteral literal, LogicalType type) {
        Object value = literal.getValueAs(Comparable.class);
        if (value == null) {
            return nullOf(type);
        } else if (value instanceof NlsString text) {
            return LiteralReader.parse(text.getValue(), type);
        } else if (value instanceof ByteString bytes) {
            return new Literal(bytes.getBytes(), type);
        }
        return LiteralReader.parse(
                value instanceof BigDecimal number && type.is(LogicalTypeFamily.INTEGER_NUMERIC)
                        ? number.toBigInteger().toString()
                        : value.toString(),
                type);
    }

    FunctionIdentifier function(SqlOperator operator) {
        if (operator instanceof BridgingSqlFunction function) {
            return function(function.getResolvedFunction());
        } else if (operator instanceof BridgingSqlAggFunction function) {
            return function(function.getResolvedFunction());
        }
        String syntax = operator.getSyntax().name();
        return operator.getName().isEmpty()
                ? new FunctionIdentifier.BuiltIn(operator.getKind().name(), 1, syntax)
                : versioned(BuiltInSqlOperator.toQualifiedName(operator), syntax);
    }

    /** @param name such as {@code $UPPER$1} */
    private static FunctionIdentifier versioned(String name, String syntax) {
        int end = name.lastIndexOf('$');
        return new FunctionIdentifier.BuiltIn(
                name.substring(1, end), Integer.parseInt(name.substring(end + 1)), syntax);
    }

    private FunctionIdentifier function(ContextResolvedFunction resolved) {
        FunctionDefinition definition = resolved.getDefinition();
        if (definition instanceof BuiltInFunctionDefinition builtIn) {
            return versioned(builtIn.getQualifiedName(), "FUNCTION");
        }
        return JavaFunctions.identifier(resolved, context.effects());
    }
}
