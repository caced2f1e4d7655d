package io.millrace.connect.openai;

import io.millrace.data.Secrets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.catalog.ResolvedCatalogModel;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.ModelProviderFactory;
import org.apache.flink.table.functions.AsyncPredictFunction;
import org.apache.flink.table.ml.AsyncPredictRuntimeProvider;
import org.apache.flink.table.ml.ModelProvider;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;

/** {@code 'provider' = 'openai'}. There is no default endpoint: text goes only where the SQL sends it. */
public final class OpenAiProviderFactory implements ModelProviderFactory {
    /** Of a call: how long the engine waits for a row's answer. */
    private static final ConfigOption<Duration> TIMEOUT =
            ConfigOptions.key("timeout").durationType().noDefaultValue();

    @Override
    public String factoryIdentifier() {
        return "openai";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of(OpenAiOptions.ENDPOINT, OpenAiOptions.MODEL);
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        Set<ConfigOption<?>> all = new HashSet<>(OpenAiOptions.OF_BOTH);
        all.addAll(OpenAiOptions.OF_CHATS);
        all.addAll(OpenAiOptions.OF_EMBEDDINGS);
        return all;
    }

    @Override
    public ModelProvider createModelProvider(Context context) {
        FactoryUtil.createModelProviderFactoryHelper(this, context).validate();
        ResolvedCatalogModel model = context.getCatalogModel();
        Configuration options = Configuration.fromMap(Secrets.resolve(model.getOptions()));
        Task task = Task.of(options.get(OpenAiOptions.ENDPOINT));
        OpenAiOptions.check(options, task);
        List<DataType> input = model.getResolvedInputSchema().getColumnDataTypes();
        if (input.size() != 1 || !input.get(0).getLogicalType().is(LogicalTypeFamily.CHARACTER_STRING)) {
            throw new ValidationException("INPUT has to be one STRING column, not " + input + ".");
        }
        RowType output = (RowType)
                model.getResolvedOutputSchema().toPhysicalRowDataType().getLogicalType();
        return new OpenAiProvider(
                context.getObjectIdentifier().getObjectName(),
                options,
                AnswerColumn.of(output, task),
                context.getConfiguration().get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_ML_PREDICT_TIMEOUT));
    }

    private record OpenAiProvider(String name, Configuration options, List<AnswerColumn> columns, Duration timeout)
            implements AsyncPredictRuntimeProvider {
        @Override
        public AsyncPredictFunction createAsyncPredictFunction(ModelProvider.Context context) {
            return new OpenAiPredictFunction(
                    name,
                    options,
                    columns,
                    context.runtimeConfig().getOptional(TIMEOUT).orElse(timeout));
        }

        @Override
        public ModelProvider copy() {
            return this;
        }
    }
}
