package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.MLPredictRuntimeConfigOptions;
import org.apache.flink.table.catalog.ContextResolvedModel;
import org.apache.flink.table.catalog.ResolvedCatalogModel;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.ModelProviderFactory;
import org.apache.flink.table.ml.AsyncPredictRuntimeProvider;
import org.apache.flink.table.ml.ModelProvider;
import org.apache.flink.table.ml.PredictRuntimeProvider;
import org.apache.flink.table.module.Module;
import org.jspecify.annotations.Nullable;

/** Plans {@code ML_PREDICT}, for both dialects. */
public record Predictions(PlanBuilder plan, ContextResolvedModel model, ModelProvider provider) {
    /** Has the model's provider check its options. */
    public static Predictions of(FlinkEnvironment flink, PlanBuilder plan, ContextResolvedModel model) {
        return new Predictions(
                plan,
                model,
                FactoryUtil.createModelProvider(
                        flink.factory(model.getCatalog(), ModelProviderFactory.class, Module::getModelProviderFactory),
                        model.getIdentifier(),
                        model.getResolvedModel(),
                        flink.getConfig(),
                        flink.classLoader(),
                        model.isTemporary()));
    }

    /**
     * The columns of the input, followed by the results.
     *
     * @param features the positions of the model's inputs
     */
    public Relation over(Relation input, List<Integer> features, Map<String, String> options, List<Column> results) {
        ResolvedCatalogModel declared = model.getResolvedModel();
        CatalogModel described = new CatalogModel(
                model.isAnonymous() ? null : model.getIdentifier(),
                new CatalogModel.Definition(
                        plan.tables().columns(declared.getResolvedInputSchema()),
                        plan.tables().columns(declared.getResolvedOutputSchema()),
                        new TreeMap<>(declared.getOptions()),
                        Objects.toString(declared.getComment(), "")));
        TableFunctionNode.Model target =
                new TableFunctionNode.Model(described, new TreeMap<>(options), async(Configuration.fromMap(options)));
        return new Relation(
                new TableFunctionNode(
                        JoinType.INNER,
                        input.node(),
                        target,
                        map(input.at(features), Column::reference),
                        results,
                        Scalars.TRUE),
                concat(input.columns(), results));
    }

    /** Null for synchronous predictions. */
    private @Nullable AsyncOptions async(Configuration options) {
        boolean offersAsync = provider instanceof AsyncPredictRuntimeProvider;
        boolean isAsync =
                options.getOptional(MLPredictRuntimeConfigOptions.ASYNC).orElse(offersAsync);
        if (!(isAsync ? offersAsync : provider instanceof PredictRuntimeProvider)) {
            throw new PlanningException(
                    PlanningException.Clause.TABLE_FUNCTION,
                    "The provider of this model has no " + (isAsync ? "asynchronous" : "synchronous") + " predictions",
                    "Remove the option 'async'.");
        } else if (!isAsync) {
            return null;
        }
        ReadableConfig settings = plan.context().settings();
        return new AsyncOptions(
                options.getOptional(MLPredictRuntimeConfigOptions.ASYNC_MAX_CONCURRENT_OPERATIONS)
                        .orElse(settings.get(
                                ExecutionConfigOptions.TABLE_EXEC_ASYNC_ML_PREDICT_MAX_CONCURRENT_OPERATIONS)),
                options.getOptional(MLPredictRuntimeConfigOptions.ASYNC_TIMEOUT)
                        .orElse(settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_ML_PREDICT_TIMEOUT))
                        .toMillis(),
                false,
                options.getOptional(MLPredictRuntimeConfigOptions.ASYNC_OUTPUT_MODE)
                                .orElse(settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_ML_PREDICT_OUTPUT_MODE))
                        != ExecutionConfigOptions.AsyncOutputMode.ALLOW_UNORDERED);
    }
}
