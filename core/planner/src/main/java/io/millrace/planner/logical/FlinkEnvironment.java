package io.millrace.planner.logical;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.InsertConflictStrategy;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.CatalogStoreHolder;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.FunctionCatalog;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.delegation.Executor;
import org.apache.flink.table.delegation.ExecutorFactory;
import org.apache.flink.table.delegation.Parser;
import org.apache.flink.table.delegation.Planner;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.factories.ApiFactoryUtil;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.PlannerFactoryUtil;
import org.apache.flink.table.factories.TableFactoryUtil;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.module.ModuleManager;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.ModifyType;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.resource.ResourceManager;
import org.apache.flink.table.resource.ResourceType;
import org.apache.flink.table.resource.ResourceUri;
import org.apache.flink.util.FlinkUserCodeClassLoaders;
import org.apache.flink.util.MutableURLClassLoader;
import org.jspecify.annotations.Nullable;

/** Flink's catalogs and functions in streaming mode. Its planner takes seconds to load, so that waits until something is written in its dialect. */
public final class FlinkEnvironment extends TableEnvironmentImpl {
    private final ModuleManager modules;
    private final Map<String, DynamicTableSourceFactory> sourceFactories = new HashMap<>();

    private FlinkEnvironment(
            CatalogManager catalogs,
            ModuleManager modules,
            ResourceManager resources,
            TableConfig config,
            FunctionCatalog functions,
            LazyPlanner planner) {
        // It has no executor, since Flink runs nothing.
        super(catalogs, modules, resources, config, null, functions, planner, true);
        this.modules = modules;
    }

    /** @param afterLoading is called when the planner has been loaded */
    @SuppressWarnings("deprecation") // Nothing else finds the listeners of catalogs.
    public static FlinkEnvironment of(Configuration settings, ClassLoader parent, Runnable afterLoading) {
        MutableURLClassLoader loader = FlinkUserCodeClassLoaders.create(new URL[0], parent, settings);
        TableConfig config = TableConfig.getDefault();
        config.addConfiguration(settings);
        ApiFactoryUtil.CatalogStoreResult store =
                ApiFactoryUtil.getOrCreateCatalogStore(Optional.empty(), settings, loader);
        String catalog = settings.get(TableConfigOptions.TABLE_CATALOG_NAME);
        CatalogManager catalogs = CatalogManager.newBuilder()
                .classLoader(loader)
                .config(config)
                .defaultCatalog(
                        catalog,
                        new GenericInMemoryCatalog(catalog, settings.get(TableConfigOptions.TABLE_DATABASE_NAME)))
                .catalogModificationListeners(TableFactoryUtil.findCatalogModificationListenerList(settings, loader))
                .catalogStoreHolder(CatalogStoreHolder.newBuilder()
                        .catalogStore(store.getCatalogStore())
                        .factory(store.getCatalogStoreFactory())
                        .config(config)
                        .classloader(loader)
                        .build())
                .sqlFactory(DefaultSqlFactory.INSTANCE)
                .build();
        ResourceManager resources = new ResourceManager(settings, loader);
        ModuleManager modules = new ModuleManager();
        FunctionCatalog functions = new FunctionCatalog(config, resources, catalogs, modules);
        return new FlinkEnvironment(catalogs, modules, resources, config, functions, new LazyPlanner(() -> {
            Executor executor = FactoryUtil.discoverFactory(
                            FlinkEnvironment.class.getClassLoader(),
                            ExecutorFactory.class,
                            ExecutorFactory.DEFAULT_IDENTIFIER)
                    .create(settings);
            config.setRootConfiguration(executor.getConfiguration());
            Planner loaded = PlannerFactoryUtil.createPlanner(executor, config, loader, modules, catalogs, functions);
            // Flink's planner violates Calcite's assertions for valid queries, and users' tests run
            // with -ea.
            loaded.getClass().getClassLoader().setPackageAssertionStatus("org.apache.calcite", false);
            RewriteLoader.load(loaded.getClass().getClassLoader()).prepareValidator(loaded);
            afterLoading.run();
            return loaded;
        }));
    }

    /** Whether Flink's planner is on the class path, in its loader or by itself. */
    public static boolean hasPlanner() {
        return Stream.of("loader/DelegatePlannerFactory.class", "delegation/DefaultPlannerFactory.class")
                .anyMatch(
                        part -> FlinkEnvironment.class.getResource("/org/apache/flink/table/planner/" + part) != null);
    }

    /** Loads it. */
    @Override
    public Planner getPlanner() {
        return ((LazyPlanner) planner).planner();
    }

    @Override
    public Parser getParser() {
        return planner.getParser();
    }

    public boolean hasLoadedPlanner() {
        return ((LazyPlanner) planner).isLoaded();
    }

    public FunctionCatalog functions() {
        return functionCatalog;
    }

    /** The connector of a table that is read, as it would be with the options of {@code declared}. */
    public DynamicTableSource source(ContextResolvedTable table, ResolvedCatalogTable declared, ClassLoader loader) {
        return FactoryUtil.createDynamicTableSource(
                Optional.ofNullable(factory(
                                table.getCatalog(), DynamicTableSourceFactory.class, Module::getTableSourceFactory))
                        .orElseGet(() -> sourceFactory(declared, loader)),
                table.getIdentifier(),
                declared,
                Map.of(),
                getConfig(),
                loader,
                table.isTemporary());
    }

    /** Flink would search all jars for each table. Null if there is none, which Flink then explains. */
    private @Nullable DynamicTableSourceFactory sourceFactory(ResolvedCatalogTable table, ClassLoader loader) {
        String connector = table.getOptions().getOrDefault(FactoryUtil.CONNECTOR.key(), "");
        try {
            return sourceFactories.computeIfAbsent(
                    connector,
                    first -> FactoryUtil.discoverFactory(loader, DynamicTableSourceFactory.class, connector));
        } catch (ValidationException e) {
            return null;
        }
    }

    /** That of the catalog or of a module, which takes precedence over the option that names a connector; null if neither has one. */
    public <T extends Factory> @Nullable T factory(
            Optional<Catalog> catalog, Class<T> kind, Function<Module, Optional<T>> ofModule) {
        return catalog.flatMap(Catalog::getFactory)
                .filter(kind::isInstance)
                .map(kind::cast)
                .or(() -> modules.getFactory(ofModule))
                .orElse(null);
    }

    public void addJar(Path jar) {
        try {
            resourceManager.registerResources(List.of(new ResourceUri(ResourceType.JAR, jar.toString())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sees the jars that statements have added. */
    ClassLoader classLoader() {
        return resourceManager.getUserClassLoader();
    }

    /** @param onConflict null without {@code ON CONFLICT} */
    public ModifyOperation insert(
            ObjectIdentifier table, QueryOperation query, @Nullable InsertConflictStrategy onConflict) {
        return new SinkModifyOperation(
                getCatalogManager().getTableOrError(table),
                query,
                Map.of(),
                null,
                false,
                Map.of(),
                ModifyType.INSERT,
                onConflict);
    }
}
