package io.millrace.connect.worker;

import com.fasterxml.jackson.core.type.TypeReference;
import io.javalin.config.RoutesConfig;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.NotFoundException;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.RestartRequest;
import org.apache.kafka.connect.runtime.rest.entities.ActiveTopicsInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorOffsets;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo;
import org.apache.kafka.connect.runtime.rest.entities.CreateConnectorRequest;
import org.apache.kafka.connect.runtime.rest.entities.Message;
import org.apache.kafka.connect.runtime.rest.entities.TaskInfo;
import org.apache.kafka.connect.runtime.rest.errors.BadRequestException;
import org.apache.kafka.connect.util.ConnectorTaskId;

/** The paths below {@code /connectors}. */
final class ConnectorRoutes {
    private static final String ONE = "/connectors/{connector}";
    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int ACCEPTED = 202;
    private static final int NO_CONTENT = 204;

    private final Herder herder;

    ConnectorRoutes(Herder herder) {
        this.herder = herder;
    }

    void addTo(RoutesConfig routes) {
        routes.get("/connectors", http -> ConnectApi.answer(http, OK, list(http.queryParams("expand"))));
        routes.post("/connectors", http -> create(new ConnectCall(http)));
        routes.get(ONE, http -> {
            ConnectCall call = new ConnectCall(http);
            ConnectorInfo info = ConnectCall.ask(answer -> herder.connectorInfo(call.connector(), answer));
            ConnectApi.answer(http, OK, info);
        });
        routes.delete(ONE, http -> {
            ConnectCall call = new ConnectCall(http);
            ConnectCall.<Herder.Created<ConnectorInfo>>ask(
                    answer -> herder.deleteConnectorConfig(call.connector(), answer));
            http.status(NO_CONTENT);
        });
        routes.get(ONE + "/config", http -> {
            ConnectCall call = new ConnectCall(http);
            Map<String, String> config = ConnectCall.ask(answer -> herder.connectorConfig(call.connector(), answer));
            ConnectApi.answer(http, OK, config);
        });
        routes.put(ONE + "/config", http -> {
            ConnectCall call = new ConnectCall(http);
            Map<String, String> config = named(call.connector(), call.body(ConnectCall.CONFIG));
            created(call, ConnectCall.ask(answer -> herder.putConnectorConfig(call.connector(), config, true, answer)));
        });
        routes.patch(ONE + "/config", http -> {
            ConnectCall call = new ConnectCall(http);
            Map<String, String> patch = call.body(ConnectCall.CONFIG);
            created(call, ConnectCall.ask(answer -> herder.patchConnectorConfig(call.connector(), patch, answer)));
        });
        routes.get(
                ONE + "/status",
                http -> ConnectApi.answer(http, OK, herder.connectorStatus(http.pathParam("connector"))));
        addSteps(routes);
        addTasks(routes);
        addTopicsAndOffsets(routes);
    }

    private void addSteps(RoutesConfig routes) {
        routes.post(ONE + "/restart", http -> restart(new ConnectCall(http)));
        routes.put(ONE + "/pause", http -> {
            herder.pauseConnector(http.pathParam("connector"));
            http.status(ACCEPTED);
        });
        routes.put(ONE + "/resume", http -> {
            herder.resumeConnector(http.pathParam("connector"));
            http.status(ACCEPTED);
        });
        routes.put(ONE + "/stop", http -> {
            ConnectCall.<Void>ask(answer -> herder.stopConnector(http.pathParam("connector"), answer));
            http.status(NO_CONTENT);
        });
    }

    private void addTasks(RoutesConfig routes) {
        routes.get(ONE + "/tasks", http -> {
            ConnectCall call = new ConnectCall(http);
            List<TaskInfo> tasks = ConnectCall.ask(answer -> herder.taskConfigs(call.connector(), answer));
            ConnectApi.answer(http, OK, tasks);
        });
        routes.get(ONE + "/tasks/{task}/status", http -> ConnectApi.answer(http, OK, herder.taskStatus(task(http))));
        routes.post(ONE + "/tasks/{task}/restart", http -> {
            ConnectorTaskId task = task(http);
            ConnectCall.<Void>ask(answer -> herder.restartTask(task, answer));
            http.status(NO_CONTENT);
        });
    }

    private void addTopicsAndOffsets(RoutesConfig routes) {
        routes.get(ONE + "/topics", http -> {
            ActiveTopicsInfo topics = herder.connectorActiveTopics(http.pathParam("connector"));
            ConnectApi.answer(http, OK, Map.of(topics.connector(), topics));
        });
        routes.put(ONE + "/topics/reset", http -> {
            herder.resetConnectorActiveTopics(http.pathParam("connector"));
            http.status(ACCEPTED);
        });
        routes.get(ONE + "/offsets", http -> {
            ConnectorOffsets offsets =
                    ConnectCall.ask(answer -> herder.connectorOffsets(http.pathParam("connector"), answer));
            ConnectApi.answer(http, OK, offsets);
        });
        routes.patch(ONE + "/offsets", http -> {
            ConnectCall call = new ConnectCall(http);
            ConnectorOffsets offsets = call.body(new TypeReference<>() {});
            if (offsets.offsets() == null || offsets.offsets().isEmpty()) {
                throw new BadRequestException("Partitions / offsets need to be provided for an alter offsets request");
            }
            Message message =
                    ConnectCall.ask(answer -> herder.alterConnectorOffsets(call.connector(), offsets.toMap(), answer));
            ConnectApi.answer(http, OK, message);
        });
        routes.delete(ONE + "/offsets", http -> {
            Message message =
                    ConnectCall.ask(answer -> herder.resetConnectorOffsets(http.pathParam("connector"), answer));
            ConnectApi.answer(http, OK, message);
        });
    }

    private static ConnectorTaskId task(io.javalin.http.Context http) {
        ConnectCall call = new ConnectCall(http);
        return new ConnectorTaskId(call.connector(), call.task());
    }

    private Object list(List<String> expansions) {
        if (expansions.isEmpty()) {
            return herder.connectors();
        }
        Map<String, Map<String, Object>> all = new HashMap<>();
        for (String connector : herder.connectors()) {
            try {
                Map<String, Object> parts = new HashMap<>();
                if (expansions.contains("status")) {
                    parts.put("status", herder.connectorStatus(connector));
                }
                if (expansions.contains("info")) {
                    parts.put("info", herder.connectorInfo(connector));
                }
                all.put(connector, parts);
            } catch (NotFoundException e) {
                // It was deleted meanwhile.
            }
        }
        return all;
    }

    private void create(ConnectCall call) throws Exception {
        CreateConnectorRequest request = call.body(new TypeReference<>() {});
        if (request.config() == null) {
            throw new BadRequestException("The request has no \"config\".");
        }
        String name = request.name() == null ? "" : request.name().trim();
        Map<String, String> config = named(name, request.config());
        created(
                call,
                ConnectCall.ask(answer ->
                        herder.putConnectorConfig(name, config, request.initialTargetState(), false, answer)));
    }

    private static void created(ConnectCall call, Herder.Created<ConnectorInfo> answer) {
        if (answer.created()) {
            String name = URLEncoder.encode(answer.result().name(), StandardCharsets.UTF_8)
                    .replace("+", "%20");
            call.http().header("Location", "/connectors/" + name);
        }
        ConnectApi.answer(call.http(), answer.created() ? CREATED : OK, answer.result());
    }

    private static Map<String, String> named(String name, Map<String, String> config) {
        String given = config.get("name");
        if (given != null && !given.equals(name)) {
            throw new BadRequestException("Connector name configuration (" + given
                    + ") doesn't match connector name in the URL (" + name + ")");
        }
        Map<String, String> named = new HashMap<>(config);
        named.put("name", name);
        return named;
    }

    private void restart(ConnectCall call) throws Exception {
        RestartRequest request =
                new RestartRequest(call.connector(), call.flag("onlyFailed", false), call.flag("includeTasks", false));
        if (request.forceRestartConnectorOnly()) {
            ConnectCall.<Void>ask(answer -> herder.restartConnector(call.connector(), answer));
            call.http().status(NO_CONTENT);
        } else {
            ConnectorStateInfo state = ConnectCall.ask(answer -> herder.restartConnectorAndTasks(request, answer));
            ConnectApi.answer(call.http(), ACCEPTED, state);
        }
    }
}
