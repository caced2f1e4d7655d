package io.millrace.connect.onnx;

import io.millrace.dataflow.ColumnModel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.catalog.ResolvedCatalogModel;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.ModelProviderFactory;
import org.apache.flink.table.functions.PredictFunction;
import org.apache.flink.table.ml.ModelProvider;
import org.apache.flink.table.ml.PredictRuntimeProvider;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** {@code 'provider' = 'onnx'}. Neither the file nor ONNX Runtime is touched before a pipeline starts. */
public final class OnnxProviderFactory implements ModelProviderFactory {
    private static final ConfigOption<String> PATH =
            ConfigOptions.key("path").stringType().noDefaultValue();
    private static final ConfigOption<Duration> RELOAD_INTERVAL =
            ConfigOptions.key("reload-interval").durationType().defaultValue(Duration.ofSeconds(1));

    @Override
    public String factoryIdentifier() {
        return "onnx";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of(PATH);
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of(RELOAD_INTERVAL);
    }

    @Override
    public ModelProvider createModelProvider(Context context) {
        var helper = FactoryUtil.createModelProviderFactoryHelper(this, context);
        helper.validate();
        ResolvedCatalogModel model = context.getCatalogModel();
        return new OnnxProvider(new DeclaredModel(
                context.getObjectIdentifier().getObjectName(),
                helper.getOptions().get(PATH),
                helper.getOptions().get(RELOAD_INTERVAL),
                rowType(model.getResolvedInputSchema()),
                rowType(model.getResolvedOutputSchema())));
    }

    private static RowType rowType(ResolvedSchema schema) {
        return (RowType) schema.toPhysicalRowDataType().getLogicalType();
    }

    /** By its first interface, the planner knows that it predicts synchronously. */
    private record OnnxProvider(DeclaredModel declared) implements PredictRuntimeProvider, ColumnModel.Provider {
        @Override
        public ColumnModel open(List<LogicalType> features) {
            return declared.given(features).open();
        }

        @Override
        public PredictFunction createPredictFunction(ModelProvider.Context context) {
            throw new UnsupportedOperationException("The engine gives this model whole columns");
        }

        @Override
        public ModelProvider copy() {
            return this;
        }
    }
}
