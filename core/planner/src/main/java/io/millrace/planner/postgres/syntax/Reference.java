package io.millrace.planner.postgres.syntax;

import java.util.List;
import java.util.Locale;

/**
 * What follows {@code REFERENCES} in a foreign key.
 *
 * @param columns empty for the primary key
 * @param setOnDelete the columns that {@code ON DELETE SET …} changes; empty for all
 * @param isDeferred whether a transaction starts with it deferred
 */
public record Reference(
        List<String> table,
        List<String> columns,
        boolean isMatchFull,
        Action onDelete,
        List<String> setOnDelete,
        Action onUpdate,
        boolean isDeferrable,
        boolean isDeferred,
        boolean isEnforced) {
    public enum Action {
        NO_ACTION,
        RESTRICT,
        CASCADE,
        SET_NULL,
        SET_DEFAULT
    }

    static Reference parse(Tokens in) {
        List<String> table = in.path();
        List<String> columns = in.optionalNames();
        boolean isMatchFull = !in.accept("match", "simple") && in.accept("match", "full");
        Action onDelete = Action.NO_ACTION;
        Action onUpdate = Action.NO_ACTION;
        List<String> setOnDelete = List.of();
        boolean isDeferrable = false;
        boolean isDeferred = false;
        boolean isEnforced = true;
        while (true) {
            if (in.accept("on", "delete")) {
                onDelete = action(in);
                setOnDelete =
                        onDelete == Action.SET_NULL || onDelete == Action.SET_DEFAULT ? in.optionalNames() : List.of();
            } else if (in.accept("on", "update")) {
                onUpdate = action(in);
            } else if (in.accept("deferrable")) {
                isDeferrable = true;
            } else if (in.accept("initially", "deferred")) {
                isDeferred = true;
            } else if (in.accept("not", "enforced")) {
                isEnforced = false;
            } else if (!in.accept("not", "deferrable")
                    && !in.accept("initially", "immediate")
                    && !in.accept("enforced")) {
                return new Reference(
                        table,
                        columns,
                        isMatchFull,
                        onDelete,
                        setOnDelete,
                        onUpdate,
                        isDeferrable || isDeferred,
                        isDeferred,
                        isEnforced);
            }
        }
    }

    private static Action action(Tokens in) {
        for (Action action : Action.values()) {
            if (in.accept(action.name().toLowerCase(Locale.ROOT).split("_"))) {
                return action;
            }
        }
        throw in.unexpected("the action of a foreign key");
    }
}
