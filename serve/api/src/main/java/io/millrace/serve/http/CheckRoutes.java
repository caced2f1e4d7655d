package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.serve.pipeline.CheckControl;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** See {@link CheckControl}. */
final class CheckRoutes {
    private final Supplier<@Nullable CheckControl> checks;

    CheckRoutes(Supplier<@Nullable CheckControl> checks) {
        this.checks = checks;
    }

    List<Route> routes() {
        return List.of(Route.post("/api/check", this::check));
    }

    private void check(Context context) {
        ControlGuard.check(context);
        CheckControl control = checks.get();
        JsonResponses.answer(
                context,
                control == null
                        ? CheckControl.Result.declinedBecause("this process runs no project")
                        : control.run(Objects.requireNonNullElse(context.queryParam("request"), "")));
    }
}
