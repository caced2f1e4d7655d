package io.millrace.engine.graph;

import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * Writes a part of a plan as text, without node ids, aliases, comments, credentials and tuning. It walks all components of records, so a
 * property that is added to a node counts without a change here.
 */
public final class CanonicalText {
    private final String userCode;
    private final IntFunction<String> columns;

    /**
     * @param userCode identifies the jars and classes of user-defined functions
     * @param columns the text for a reference to an input column
     */
    public CanonicalText(String userCode, IntFunction<String> columns) {
        this.userCode = userCode;
        this.columns = columns;
    }

    public String of(@Nullable Object value) {
        if (value instanceof InputReference reference) {
            return "$" + columns.apply(reference.index());
        } else if (value instanceof Call call) {
            return new CanonicalCalls(this).of(call);
        } else if (value instanceof ChangelogNormalize
                || value instanceof Rank
                || value instanceof Deduplicate
                || value instanceof GlobalGroupAggregate) {
            return ofComponents(
                    (Record) value,
                    Set.of("generateUpdateBefore", "deletesFirst")); // these change their output, not their state
        } else if (value instanceof NodeHeader header) {
            return ofHeader(header);
        } else if (value instanceof AggregateCall call) {
            return ofComponents(call, Set.of("name"));
        } else if (value instanceof Recursion || value instanceof WorkingTable) {
            return ofComponents((Record) value, Set.of("table"));
        } else if (value instanceof CatalogTable table && table.definition() != null) {
            CatalogTable.Definition definition = table.definition();
            return of(List.of(
                    ofComponents(definition, Set.of("options", "comment")), OptionMeaning.of(definition.options())));
        } else if (value instanceof CatalogModel model && model.definition() != null) {
            CatalogModel.Definition definition = model.definition();
            return of(List.of(definition.input(), definition.output(), OptionMeaning.of(definition.options())));
        } else if (value instanceof TableColumn.Computed column) {
            return of(column.name()); // a node of the plan has its expression
        } else if (value instanceof WatermarkDeclaration watermark) {
            return ofComponents(watermark, Set.of("text"));
        } else if (value instanceof FunctionIdentifier.BuiltIn function) {
            return ofComponents(function, Set.of("syntax"));
        } else if (value instanceof FunctionIdentifier) {
            return of(List.of(value.toString(), userCode));
        } else if (value instanceof Record parts) {
            return ofComponents(parts, Set.of());
        }
        return ofValue(value);
    }

    private String ofHeader(NodeHeader header) {
        return of(List.of(
                header.outputType().getChildren(),
                header.inputs().stream().map(Input::distribution).toList(),
                OptionMeaning.ofNode(header.configuration()),
                header.state()));
    }

    private String ofValue(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(this::of).collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof Collection<?> unordered) {
            return unordered.stream().map(this::of).sorted().collect(Collectors.joining(",", "{", "}"));
        } else if (value instanceof Map<?, ?> map) {
            return of(map.entrySet());
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return of(entry.getKey()) + "=" + of(entry.getValue());
        } else if (value instanceof ChangelogMode mode) {
            return of(mode.getContainedKinds()) + mode.keyOnlyDeletes();
        } else if (value instanceof LogicalType type) {
            return of(type.asSummaryString());
        } else if (value instanceof byte[] bytes) {
            return "x" + HexFormat.of().formatHex(bytes);
        } else if (value == null) {
            return "null";
        }
        String text = value.toString();
        return text.length() + ":" + text;
    }

    /** The components of a record, except for some. */
    public String ofComponents(Record parts, Set<String> except) {
        List<String> texts = new ArrayList<>();
        for (RecordComponent component : parts.getClass().getRecordComponents()) {
            try {
                if (!except.contains(component.getName())) {
                    texts.add(of(component.getAccessor().invoke(parts)));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("The records of a plan are public: " + parts.getClass(), e);
            }
        }
        return parts.getClass().getSimpleName() + texts;
    }
}
