package io.millrace.app.pipeline;

import io.millrace.data.MillraceException;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlLexer;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link Rollback} in the manifest of one pipeline, and tells whether it holds for what is in the file. */
final class Rollbacks {
    private final PipelineStates states;
    private final String pipeline;

    Rollbacks(PipelineStates states, String pipeline) {
        this.states = states;
        this.pipeline = pipeline;
    }

    /** The id of the rejected version while the rollback holds for a script, and otherwise the script's own. */
    String idInFile(PipelineVersions known, PlannedScript ofFile) {
        return holding(known, ofFile) == null ? states.id(ofFile) : known.undone();
    }

    /** Null unless there is a rollback that holds for a script. */
    @Nullable
    Rollback holding(PipelineVersions known, PlannedScript ofFile) {
        if (known.undone().isEmpty()) {
            return null;
        }
        Rollback.Digests now = digests(ofFile);
        boolean isUndone = now.plan().equals(known.undone());
        if (!isUndone && now.plan().equals(known.current())) {
            return null;
        }
        Rollback recorded = states.of(pipeline).manifest().rollback();
        if (recorded == null) {
            // Earlier releases recorded only the id, so the stored plan has to stand for the file.
            Rollback.Digests rejected = isUndone ? now : stored(known.undone());
            recorded = rejected == null ? null : Rollback.of(rejected, held(known));
        }
        return recorded == null ? null : recorded.followedTo(now, known.undone());
    }

    /** Records a content of the file for which the rollback still holds. */
    void follow(PlannedScript ofFile) {
        try {
            if (states.versions(pipeline).undone().isEmpty() || followed(ofFile) == null) {
                return;
            }
        } catch (MillraceException e) {
            return; // the start reports damaged state, and a reset must still be possible
        }
        states.of(pipeline).update(manifest -> {
            Rollback followed = followed(ofFile);
            return followed == null ? manifest : manifest.withRollback(followed);
        });
    }

    /** As {@link #holding}, for a script that may have been planned differently when it was stored. */
    @Nullable
    Rollback followed(PlannedScript ofFile) {
        return holding(states.versions(pipeline), states.withStoredPlan(pipeline, ofFile));
    }

    /**
     * Goes back or forward, and records what that rejects in the same durable step.
     *
     * @param step gets the versions and the {@link #idInFile}
     */
    void change(PlannedScript ofFile, BiFunction<PipelineVersions, String, PipelineVersions> step) {
        states.of(pipeline).update(manifest -> {
            PlannedScript script = states.withStoredPlan(pipeline, ofFile);
            PipelineVersions before = manifest.versions();
            Rollback holding = holding(before, script);
            PipelineVersions after = step.apply(before, holding == null ? states.id(script) : before.undone());
            PipelineManifest changed = manifest.withVersions(after);
            if (after.undone().isEmpty()) {
                return changed;
            }
            return changed.withRollback(
                    holding == null ? Rollback.of(digests(script), held(after)) : holding.inFavorOf(held(after)));
        });
    }

    private Rollback.@Nullable Digests held(PipelineVersions known) {
        String id = known.wanted(known.undone());
        return id.isEmpty() ? null : stored(id);
    }

    private Rollback.@Nullable Digests stored(String id) {
        PlannedScript script = states.runnable(pipeline, id);
        return script == null ? null : digests(script);
    }

    private Rollback.Digests digests(PlannedScript script) {
        // A stored version has today's addresses where its file had their variables.
        Addresses addresses = states.addresses();
        String file = script.files().isEmpty() ? "" : script.files().get(0).text();
        return new Rollback.Digests(
                states.id(script),
                PipelineVersions.idOf(String.join("\n", tokens(addresses.named(file))) + script.sourceDigests()),
                PipelineVersions.idOf(
                        addresses.named(InputDeclarations.sqlWithoutThem(script)) + script.sourceDigests()));
    }

    private static List<String> tokens(String text) {
        try {
            return SqlLexer.tokens(text).stream().map(Token::text).toList();
        } catch (Refusal e) {
            return List.of(text);
        }
    }
}
