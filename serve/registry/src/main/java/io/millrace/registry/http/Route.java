package io.millrace.registry.http;

import io.javalin.http.HandlerType;

/** What answers a path; the answer is written as JSON, but for a text, which is sent as it is. */
record Route(HandlerType method, String path, Action action) {
    interface Action {
        Object answer(Call call);
    }

    static Route get(String path, Action action) {
        return new Route(HandlerType.GET, path, action);
    }

    static Route post(String path, Action action) {
        return new Route(HandlerType.POST, path, action);
    }

    static Route put(String path, Action action) {
        return new Route(HandlerType.PUT, path, action);
    }

    static Route delete(String path, Action action) {
        return new Route(HandlerType.DELETE, path, action);
    }
}
