package io.millrace.plan.json;

import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RetryOptions;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** The inverse of {@link PartReader}. */
final class PartWriter {
    private PartWriter() {}

    static Members aggregateCall(AggregateCall call) {
        return ExpressionWriter.function(new Members().putNull("name").put("name", call.name()), call.function())
                .put("argList", call.arguments())
                .put("filterArg", call.filterArgument())
                .put("distinct", call.distinct())
                .put("approximate", call.approximate())
                .put("ignoreNulls", call.ignoreNulls())
                .put("type", call.type());
    }

    static Members sort(List<SortField> order) {
        return new Members()
                .put(
                        "fields",
                        order,
                        field -> new Members()
                                .put("index", field.index())
                                .put("isAscending", field.isAscending())
                                .put("nullIsLast", field.nullIsLast()));
    }

    static Members distribution(Distribution distribution) {
        if (distribution instanceof Distribution.Hash hash) {
            return Members.ofType("HASH").put("keys", hash.keys());
        } else if (distribution instanceof Distribution.Singleton) {
            return Members.ofType("SINGLETON");
        } else if (distribution instanceof Distribution.Unknown) {
            return Members.ofType("UNKNOWN");
        }
        throw Members.unwritable(distribution);
    }

    static List<String> changes(ChangelogMode mode) {
        return mode.getContainedKinds().stream()
                .sorted()
                .map(kind -> kind == RowKind.DELETE && mode.keyOnlyDeletes() ? "~DELETE" : kind.name())
                .toList();
    }

    static Members windowing(WindowingStrategy windowing) {
        Members json = new Members()
                .put("window", window(windowing.window()))
                .put("timeAttributeType", windowing.timeAttributeType())
                .put("isRowtime", windowing.isRowtime());
        if (windowing instanceof WindowingStrategy.TimeAttribute it) {
            return json.put("strategy", "TimeAttribute").put("timeAttributeIndex", it.timeAttributeIndex());
        } else if (windowing instanceof WindowingStrategy.WindowAttached it) {
            return json.put("strategy", "WindowAttached")
                    .put("windowStart", it.windowStart())
                    .put("windowEnd", it.windowEnd());
        }
        return json.put("strategy", "SliceAttached")
                .put("sliceEnd", ((WindowingStrategy.SliceAttached) windowing).sliceEnd());
    }

    private static Members window(WindowSpec window) {
        if (window instanceof WindowSpec.Tumbling it) {
            return Members.ofType("TumblingWindow")
                    .put("size", Duration.ofMillis(it.sizeMillis()))
                    .put("offset", Duration.ofMillis(it.offsetMillis()));
        } else if (window instanceof WindowSpec.Hopping it) {
            return Members.ofType("HoppingWindow")
                    .put("size", Duration.ofMillis(it.sizeMillis()))
                    .put("slide", Duration.ofMillis(it.slideMillis()))
                    .put("offset", Duration.ofMillis(it.offsetMillis()));
        } else if (window instanceof WindowSpec.Cumulative it) {
            return Members.ofType("CumulativeWindow")
                    .put("maxSize", Duration.ofMillis(it.maxSizeMillis()))
                    .put("step", Duration.ofMillis(it.stepMillis()))
                    .put("offset", Duration.ofMillis(it.offsetMillis()));
        } else if (window instanceof WindowSpec.Session it) {
            return Members.ofType("SessionWindow")
                    .put("gap", Duration.ofMillis(it.gapMillis()))
                    .put("partition_key_indices", it.partitionKeys());
        }
        throw Members.unwritable(window);
    }

    static Members groupWindow(WindowingStrategy.TimeAttribute windowing) {
        WindowSpec window = windowing.window();
        String kind = window instanceof WindowSpec.Session
                ? "SESSION"
                : window instanceof WindowSpec.Tumbling ? "TUMBLING" : "SLIDING";
        return window(window)
                .put("kind", kind)
                .put("isTimeWindow", true)
                .put("alias", reference(windowing))
                .put(
                        "timeField",
                        new Members()
                                .put("fieldName", "time")
                                .put("inputIndex", 0)
                                .put("fieldIndex", Math.max(0, windowing.timeAttributeIndex()))
                                .put("fieldType", windowing.timeAttributeType()));
    }

    private static Members reference(WindowingStrategy windowing) {
        return new Members().put("name", "w$").put("type", windowing.timeAttributeType());
    }

    static Members property(WindowProperty property, WindowingStrategy windowing) {
        String kind = switch (property.kind()) {
            case WINDOW_START -> "WindowStart";
            case WINDOW_END -> "WindowEnd";
            case ROWTIME -> "Rowtime";
            case PROCTIME -> "Proctime";
            case SLICE_END -> "SliceEnd";
        };
        return new Members()
                .put("name", property.name())
                .put("property", Members.ofKind(kind).put("reference", reference(windowing)));
    }

    static Members join(JoinSpec join) {
        return new Members()
                .put("joinType", join.joinType())
                .put("leftKeys", join.leftKeys())
                .put("rightKeys", join.rightKeys())
                .put("filterNulls", join.filterNulls())
                .put("nonEquiCondition", join.nonEquiCondition());
    }

    static Members range(RankRange range) {
        if (range instanceof RankRange.Constant it) {
            return Members.ofType("Constant").put("start", it.start()).put("end", it.end());
        }
        throw Members.unwritable(range);
    }

    static Members strategy(RankStrategy strategy) {
        if (strategy instanceof RankStrategy.UpdateFast it) {
            return Members.ofType("UpdateFast").put("primaryKeys", it.primaryKeys());
        } else if (strategy instanceof RankStrategy.AppendFast) {
            return Members.ofType("AppendFast");
        } else if (strategy instanceof RankStrategy.AwaitTime) {
            return Members.ofType("AwaitTime");
        }
        return Members.ofType(strategy instanceof RankStrategy.Retract ? "Retract" : "Undefined");
    }

    static Members overGroup(OverGroup group) {
        return new Members()
                .put("orderBy", sort(group.orderBy()))
                .put("isRows", group.isRows())
                .put("lowerBound", bound(group.lowerBound()))
                .put("upperBound", bound(group.upperBound()))
                .put(
                        "exclude",
                        group.exclusion() == Exclusion.NO_OTHERS
                                ? null
                                : group.exclusion().name())
                .put("aggCalls", group.aggregateCalls(), PartWriter::aggregateCall);
    }

    private static Members bound(WindowBound bound) {
        if (bound instanceof WindowBound.Bounded it) {
            return Members.ofKind("BOUNDED_WINDOW")
                    .put(it.isPreceding() ? "isPreceding" : "isFollowing", true)
                    .put("offset", it.offset());
        } else if (bound instanceof WindowBound.Infinite it) {
            return Members.ofKind("INFINITE").put("isPreceding", it.isPreceding());
        } else if (bound instanceof WindowBound.Groups it) {
            return Members.ofKind("GROUPS").put("isPreceding", it.isPreceding()).put("count", it.count());
        } else if (bound instanceof WindowBound.Calendar it) {
            return Members.ofKind("CALENDAR")
                    .put("isPreceding", it.isPreceding())
                    .put("interval", it.interval())
                    .put("zone", it.zone());
        } else if (bound instanceof WindowBound.CurrentRow) {
            return Members.ofKind("CURRENT_ROW");
        }
        return Members.ofKind(
                bound instanceof WindowBound.UnboundedPreceding ? "UNBOUNDED_PRECEDING" : "UNBOUNDED_FOLLOWING");
    }

    static Members lookupKeys(Map<Integer, LookupKey> keys) {
        Members json = new Members();
        keys.forEach((column, key) -> json.put(column.toString(), lookupKey(key)));
        return json;
    }

    static Members lookupKey(LookupKey key) {
        return key instanceof LookupKey.Constant it
                ? Members.ofType("Constant").put("sourceType", it.sourceType()).put("literal", it.value())
                : Members.ofType("FieldRef").put("index", ((LookupKey.Field) key).index());
    }

    static @Nullable Members async(@Nullable AsyncOptions it) {
        return it == null
                ? null
                : new Members()
                        .put("capacity ", it.capacity()) // Flink has the space too
                        .put("timeout", it.timeoutMillis())
                        .put("is-key-ordered", it.isKeyOrdered())
                        .put("output-mode", it.isOrdered() ? "ORDERED" : "UNORDERED");
    }

    static @Nullable Members retries(@Nullable RetryOptions it) {
        return it == null
                ? null
                : new Members()
                        .put("retry-predicate", it.predicate())
                        .put("retry-strategy", it.strategy())
                        .put("fixed-delay", it.fixedDelayMillis())
                        .put("max-attempts", it.maxAttempts());
    }
}
