package io.millrace.rewrite.calcite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonGenerator;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonSerializer;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectWriter;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.SerializerProvider;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.module.SimpleModule;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;
import org.apache.flink.table.planner.delegation.PlannerBase;
import org.apache.flink.table.planner.plan.ExecNodeGraphInternalPlan;
import org.apache.flink.table.planner.plan.nodes.exec.serde.CompiledPlanSerdeUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.LogicalTypeVisitor;
import org.apache.flink.table.types.logical.VariantType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;
import org.jspecify.annotations.Nullable;

/** Has Flink plan inserts, and writes the plan. Flink 2.3's own writer refuses the type VARIANT (FLINK-40255), so a copy of it is taught the name. */
final class PlanJson {
    private static @Nullable ObjectMapper mapper;

    private PlanJson() {}

    static String of(PlannerBase planner, List<ModifyOperation> inserts) {
        ExecNodeGraphInternalPlan plan = (ExecNodeGraphInternalPlan) planner.compilePlan(inserts);
        ObjectWriter flinks = CompiledPlanSerdeUtil.createJsonObjectWriter(planner.createSerdeContext());
        try {
            return withVariant(flinks)
                    .writer(flinks.getAttributes())
                    .withDefaultPrettyPrinter()
                    .writeValueAsString(plan.getExecNodeGraph());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static synchronized ObjectMapper withVariant(ObjectWriter writer) throws IOException {
        if (mapper == null) {
            ObjectMapper original = (ObjectMapper) writer.getFactory().getCodec();
            SerializerProvider flinks = original.getSerializerProviderInstance();
            mapper = original.copy()
                    .registerModule(new SimpleModule("VARIANT in plans")
                            .addSerializer(
                                    LogicalType.class, new LogicalTypes(flinks.findValueSerializer(LogicalType.class)))
                            .addSerializer(
                                    RelDataType.class,
                                    new ExpressionTypes(flinks.findValueSerializer(RelDataType.class))));
        }
        return mapper;
    }

    private static boolean hasVariant(LogicalType type) {
        return LogicalTypeChecks.hasNested(type, part -> part.is(LogicalTypeRoot.VARIANT));
    }

    /** Writes the types of columns. */
    private static final class LogicalTypes extends JsonSerializer<LogicalType> {
        private static final LogicalTypeDuplicator WRITABLE = new LogicalTypeDuplicator() {
            @Override
            protected LogicalType defaultMethod(LogicalType type) {
                return type.is(LogicalTypeRoot.VARIANT) ? new NamedVariant(type.isNullable()) : type;
            }
        };

        private final JsonSerializer<Object> flinks;

        LogicalTypes(JsonSerializer<Object> flinks) {
            this.flinks = flinks;
        }

        @Override
        public void serialize(LogicalType type, JsonGenerator out, SerializerProvider provider) throws IOException {
            flinks.serialize(hasVariant(type) ? type.accept(WRITABLE) : type, out, provider);
        }
    }

    /** Writes the types of expressions, which are Calcite's. */
    private static final class ExpressionTypes extends JsonSerializer<RelDataType> {
        private final JsonSerializer<Object> flinks;

        ExpressionTypes(JsonSerializer<Object> flinks) {
            this.flinks = flinks;
        }

        @Override
        public void serialize(RelDataType type, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (ScalarImport.hasVariant(type)) {
                provider.defaultSerializeValue(FlinkTypeFactory.toLogicalType(type), out);
            } else {
                flinks.serialize(type, out, provider);
            }
        }
    }

    /** VARIANT, for a writer that takes it for BITMAP: of such types, it writes what they are called. */
    private static final class NamedVariant extends LogicalType {
        private static final long serialVersionUID = 1;

        private final VariantType variant;

        NamedVariant(boolean isNullable) {
            super(isNullable, LogicalTypeRoot.BITMAP);
            this.variant = new VariantType(isNullable);
        }

        @Override
        public LogicalType copy(boolean isNullable) {
            return new NamedVariant(isNullable);
        }

        @Override
        public String asSerializableString() {
            return variant.asSerializableString();
        }

        @Override
        public boolean supportsInputConversion(Class<?> type) {
            return variant.supportsInputConversion(type);
        }

        @Override
        public boolean supportsOutputConversion(Class<?> type) {
            return variant.supportsOutputConversion(type);
        }

        @Override
        public Class<?> getDefaultConversion() {
            return variant.getDefaultConversion();
        }

        @Override
        public List<LogicalType> getChildren() {
            return List.of();
        }

        @Override
        public <R> R accept(LogicalTypeVisitor<R> visitor) {
            return visitor.visit(this);
        }
    }
}
