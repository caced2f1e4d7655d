package io.millrace.server.supervisor;

import io.millrace.app.pipeline.PlainWords;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.Failures;
import io.millrace.server.project.Notices;
import io.millrace.server.supervisor.SupervisorAction.Call;
import io.millrace.server.supervisor.SupervisorAction.Effect;
import io.millrace.server.supervisor.SupervisorEvent.Answer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Performs the actions of {@link SupervisorMachine} and holds what they open. It decides nothing. For one thread, except {@link #view}. */
final class SupervisorDriver {
    private static final Answer DONE = new SupervisorEvent.Done();
    private static final Answer READY = new SupervisorEvent.Ready();

    private final String name;
    private final PipelineFactory factory;
    private final Notices notices;
    private final Host host;

    private SupervisorState state;
    private @Nullable RunningPipeline main;
    private @Nullable RunningPipeline next;
    private @Nullable DependencyProbe probe;
    private @Nullable PipelineStatus last;
    private @Nullable RuntimeException orderFailure;
    private volatile SupervisorView view;

    /** The clocks and the queue of orders. */
    interface Host {
        long wallMillis();

        long monotonicMillis();

        boolean hasOrders();

        /** Runs a part of a start, which an order that arrives meanwhile interrupts. */
        Answer interruptibly(Supplier<Answer> start);
    }

    SupervisorDriver(String name, PipelineFactory factory, Notices notices, Host host) {
        this.name = name;
        this.factory = factory;
        this.notices = notices;
        this.host = host;
        this.state = SupervisorState.initial(name, factory.isStopped(name));
        this.view = new SupervisorView(state, false, null, null, null);
    }

    SupervisorView view() {
        return view;
    }

    /** Steps the machine until the order is complete, and then completes its future. */
    void serve(SupervisorEvent.Order order, CompletableFuture<Void> done) {
        orderFailure = null;
        Call call = step(order);
        while (call != null) {
            call = step(answer(call));
        }
        var unused = orderFailure == null ? done.complete(null) : done.completeExceptionally(orderFailure);
    }

    private @Nullable Call step(SupervisorEvent event) {
        var facts = new SupervisorMachine.Facts(
                host.wallMillis(), host.monotonicMillis(), main != null && main.isShown(), host.hasOrders());
        SupervisorMachine.Step step = SupervisorMachine.step(state, event, facts);
        boolean isStopped = step.state().phase() == PipelineStatus.State.STOPPED;
        if (isStopped != (state.phase() == PipelineStatus.State.STOPPED)) {
            factory.setStopped(name, isStopped);
        }
        for (Effect effect : step.effects()) {
            try {
                perform(effect);
            } catch (RuntimeException e) {
                notices.say(name, SupervisorText.of(name, Failures.problem(name, e, facts.wallMillis(), null)));
            }
        }
        state = step.state();
        last = state.isOpen() || !state.isPipeline() ? null : last;
        PlannedScript script = state.script();
        if (main != null && script != null) {
            main.follow(script);
        }
        view = new SupervisorView(state, false, main, next, last);
        return state.pending();
    }

    private void perform(Effect effect) {
        if (effect instanceof SupervisorAction.Say say) {
            notices.say(name, say.text());
        } else if (effect instanceof SupervisorAction.Watch watch) {
            probe = factory.probe(watch.tables());
        } else if (effect instanceof SupervisorAction.InvalidateNext invalid) {
            factory.invalidate(name, invalid.script());
        } else if (effect instanceof SupervisorAction.FailOrder fail) {
            orderFailure = orderFailure == null ? fail.failure() : orderFailure;
        } else {
            switch ((SupervisorAction.Handle) effect) {
                case CLOSE_MAIN -> closeMain();
                case CLOSE_NEXT -> takeNext().close();
                case CLOSE_PROBE -> closeProbe();
                case PROMOTE_NEXT -> main = takeNext();
            }
        }
    }

    private void closeMain() {
        try (RunningPipeline closing = Objects.requireNonNull(main)) {
            main = null;
            last = closing.status();
            view = new SupervisorView(state, true, closing, next, last);
        }
    }

    private RunningPipeline takeNext() {
        RunningPipeline taken = Objects.requireNonNull(next);
        next = null;
        return taken;
    }

    private void closeProbe() {
        DependencyProbe closing = probe;
        probe = null;
        if (closing != null) {
            closing.close();
        }
    }

    private Answer answer(Call call) {
        try {
            return perform(call);
        } catch (RuntimeException e) {
            return new SupervisorEvent.Failed(e);
        } catch (OutOfMemoryError | StackOverflowError | LinkageError e) {
            // One pipeline's state, SQL or functions can cause these. They must not end the process at every start.
            return new SupervisorEvent.Failed(
                    PlainWords.of(e) instanceof MillraceException explained
                            ? explained
                            : new MillraceException(ErrorCode.INTERNAL, "The pipeline failed: " + e, null, e));
        } catch (InterruptedException e) {
            return DONE; // only polls wait, and the next tick repeats them
        }
    }

    private Answer perform(Call call) throws InterruptedException {
        if (call instanceof SupervisorAction.Poll poll) {
            return poll(poll);
        } else if (call instanceof SupervisorAction.Plan plan) {
            return new SupervisorEvent.Planned(factory.plan(name, plan.file().get(), plan.thoroughly()));
        } else if (call instanceof SupervisorAction.Decide decide) {
            return new SupervisorEvent.Decided(factory.versions(name, decide.script()));
        } else if (call instanceof SupervisorAction.Prepare
                || call instanceof SupervisorAction.Start
                || call instanceof SupervisorAction.StartNext) {
            return host.interruptibly(() -> start(call));
        } else if (call instanceof SupervisorAction.SwitchOver switchOver) {
            factory.tookOver(name, switchOver.script());
            Objects.requireNonNull(main).takeOver();
        } else if (call instanceof SupervisorAction.Show show) {
            factory.show(name, show.script());
        } else if (call instanceof SupervisorAction.Clear clear) {
            factory.clear(name, clear.script());
        } else if (call instanceof SupervisorAction.Forget) {
            factory.forget(name);
        } else if (call instanceof SupervisorAction.ForgetState forget) {
            factory.inputChanged(name, forget.cause());
        } else if (call instanceof SupervisorAction.WhileStopped stopped) {
            stopped.action().run();
        } else {
            request((SupervisorAction.Request) call);
        }
        return DONE;
    }

    private Answer poll(SupervisorAction.Poll poll) throws InterruptedException {
        return switch (poll) {
            case MAIN -> Objects.requireNonNull(main).await(0) ? new SupervisorEvent.Finished(main.summary()) : DONE;
            case NEXT -> Objects.requireNonNull(next).await(1) || next.isReadyToTakeOver() ? READY : DONE;
            case DEPENDENCIES -> probe != null && probe.hasChanged() ? READY : DONE;
        };
    }

    private Answer start(Call call) {
        if (call instanceof SupervisorAction.Start start) {
            main = factory.start(name, start.script(), false);
            return new SupervisorEvent.Started(main.resumed());
        } else if (call instanceof SupervisorAction.Prepare prepare) {
            factory.prepare(name, prepare.start().script());
            return start(Objects.requireNonNull(step(DONE))); // here, so that an interrupt between the two is not lost
        }
        PlannedScript script = ((SupervisorAction.StartNext) call).script();
        factory.prepare(name, script);
        next = factory.start(name, script, true);
        return DONE;
    }

    private void request(SupervisorAction.Request request) {
        if (request instanceof SupervisorAction.RollBack rollBack) {
            factory.rollBack(name, rollBack.script());
        } else if (request instanceof SupervisorAction.Choose choose) {
            factory.choose(name, choose.script(), choose.choice());
            MillraceException refusal = factory.versions(name, choose.script()).waiting();
            if (refusal != null) {
                throw refusal;
            }
        } else if (request instanceof SupervisorAction.CheckChange check) {
            check.order().check().run();
        } else {
            ((SupervisorAction.BeforeDeciding) request).order().action().run();
        }
    }
}
