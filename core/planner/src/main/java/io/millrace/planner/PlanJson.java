package io.millrace.planner;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonGenerator;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonSerializer;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.SerializerProvider;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.module.SimpleModule;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import org.apache.flink.table.api.CompiledPlan;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.LogicalTypeVisitor;
import org.apache.flink.table.types.logical.VariantType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeDuplicator;

/**
 * The JSON of compiled plans, also of those with the type VARIANT: Flink 2.3 plans and runs these, but its own writer
 * refuses the type (FLINK-40255). When it does, it is given serializers that write the name of the type, which is what
 * Flink does since that was mended; plans without VARIANT are written by Flink alone.
 *
 * <p>With a Flink that has the fix, {@link CompiledPlan#asJsonString} is all that is needed.
 */
public final class PlanJson {
    private static final String PLANNER = "org.apache.flink.table.planner.";

    private PlanJson() {}

    /** Writes a plan of this environment; throws what Flink's planner throws. */
    public static String of(TableEnvironment environment, CompiledPlan plan) {
        try {
            return plan.asJsonString();
        } catch (Exception e) { // Flink lets a checked exception of its JSON library through.
            if (!String.valueOf(e.getMessage()).contains("VARIANT")) {
                throw e;
            }
            complete(
                    ((TableEnvironmentImpl) environment).getPlanner().getClass().getClassLoader());
            return plan.asJsonString();
        }
    }

    /** Adds the serializers to the writer of plans; once they are there, this changes nothing. */
    private static synchronized void complete(ClassLoader planner) {
        try {
            Field field = planner.loadClass(PLANNER + "plan.nodes.exec.serde.CompiledPlanSerdeUtil")
                    .getDeclaredField("JSON_OBJECT_MAPPER_INSTANCE");
            field.setAccessible(true);
            ObjectMapper writer = (ObjectMapper) field.get(null);
            Class<?> expressionType = planner.loadClass("org.apache.calcite.rel.type.RelDataType");
            Method toLogicalType =
                    planner.loadClass(PLANNER + "calcite.FlinkTypeFactory").getMethod("toLogicalType", expressionType);
            SerializerProvider flinks = writer.getSerializerProviderInstance();
            // A module of a name is registered once.
            writer.registerModule(new SimpleModule("VARIANT in plans")
                    .addSerializer(LogicalType.class, new LogicalTypes(flinks.findValueSerializer(LogicalType.class)))
                    .addSerializer(
                            expressionType,
                            new ExpressionTypes(flinks.findValueSerializer(expressionType), toLogicalType)));
            ((DefaultSerializerProvider) writer.getSerializerProvider()).flushCachedSerializers();
        } catch (ReflectiveOperationException | IOException e) {
            throw new LinkageError("Flink's writer of plans is not that of Flink 2.3", e);
        }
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
    private static final class ExpressionTypes extends JsonSerializer<Object> {
        private final JsonSerializer<Object> flinks;
        private final Method toLogicalType;

        /** @param toLogicalType how the planner itself converts these types: unlike its serializer, it knows VARIANT */
        ExpressionTypes(JsonSerializer<Object> flinks, Method toLogicalType) {
            this.flinks = flinks;
            this.toLogicalType = toLogicalType;
        }

        @Override
        public void serialize(Object type, JsonGenerator out, SerializerProvider provider) throws IOException {
            if (type.toString().contains("VARIANT")) {
                LogicalType converted = converted(type);
                if (hasVariant(converted)) {
                    provider.defaultSerializeValue(converted, out);
                    return;
                }
            }
            flinks.serialize(type, out, provider);
        }

        private LogicalType converted(Object type) throws IOException {
            try {
                return (LogicalType) toLogicalType.invoke(null, type);
            } catch (ReflectiveOperationException e) {
                throw new IOException("The type " + type + " cannot be converted", e);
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
