package io.millrace.connect.worker;

import io.javalin.config.RoutesConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.entities.ConfigInfos;
import org.apache.kafka.connect.runtime.rest.entities.PluginInfo;
import org.apache.kafka.connect.runtime.rest.errors.BadRequestException;

/** The paths below {@code /connector-plugins}. */
final class PluginRoutes {
    private static final String SUFFIX = "Connector";

    private final Herder herder;

    PluginRoutes(Herder herder) {
        this.herder = herder;
    }

    void addTo(RoutesConfig routes) {
        routes.get(
                "/connector-plugins",
                http -> ConnectApi.answer(http, 200, list(new ConnectCall(http).flag("connectorsOnly", true))));
        routes.get(
                "/connector-plugins/{plugin}/config",
                http -> ConnectApi.answer(http, 200, herder.connectorPluginConfig(http.pathParam("plugin"))));
        routes.put("/connector-plugins/{plugin}/config/validate", http -> {
            Map<String, String> config = new ConnectCall(http).body(ConnectCall.CONFIG);
            String plugin = http.pathParam("plugin");
            String given = config.get("connector.class");
            if (given != null && !plain(given).endsWith(plain(plugin))) {
                throw new BadRequestException(
                        "Included connector type " + given + " does not match request type " + plugin);
            }
            ConfigInfos infos = ConnectCall.ask(answer -> herder.validateConnectorConfig(config, answer));
            ConnectApi.answer(http, 200, infos);
        });
    }

    /** Plugins may be named without the end of their name. */
    private static String plain(String name) {
        return name.endsWith(SUFFIX) && name.length() > SUFFIX.length()
                ? name.substring(0, name.length() - SUFFIX.length())
                : name;
    }

    private List<PluginInfo> list(boolean connectorsOnly) {
        Plugins plugins = herder.plugins();
        Stream<Collection<? extends org.apache.kafka.connect.runtime.isolation.PluginDesc<?>>> kinds = connectorsOnly
                ? Stream.of(plugins.sinkConnectors(), plugins.sourceConnectors())
                : Stream.of(
                        plugins.sinkConnectors(),
                        plugins.sourceConnectors(),
                        plugins.converters(),
                        plugins.headerConverters(),
                        plugins.transformations(),
                        plugins.predicates());
        return kinds.flatMap(Collection::stream).map(PluginInfo::new).distinct().toList();
    }
}
