package io.millrace.connect.host;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** States of a source while it is read, with the positions that they belong to. Written by its reader, read by the commit thread. */
final class ReadStates {
    private static final ObjectMapper JSON = Json.mapper();

    /** More than these are thinned out. */
    private static final int KEPT = 64;

    private final List<State> states = new ArrayList<>();
    private @Nullable State recalled;
    private long noted;
    private long safe;

    /**
     * Where a source can go on.
     *
     * @param checkpoint the number by which the source knows it; only in this process
     * @param positions rows that had come from each split
     * @param source what the source says about itself then
     */
    record State(long checkpoint, Map<String, Long> positions, byte[] source) {
        private boolean isWithin(Map<String, Long> limits) {
            return positions.entrySet().stream()
                    .allMatch(position -> position.getValue() <= limits.getOrDefault(position.getKey(), 0L));
        }
    }

    synchronized void add(State state) {
        states.add(state);
        if (states.size() > KEPT) {
            for (int i = states.size() - 2; i > 0; i -= 2) {
                states.remove(i);
            }
        }
    }

    /**
     * The newest state that is not behind these positions, in JSON: it goes into a snapshot, and nothing before it is asked for any more.
     * The snapshot before this one is complete by now.
     */
    synchronized String notes(Map<String, Long> positions) {
        int newest = states.size() - 1;
        while (newest >= 0 && !states.get(newest).isWithin(positions)) {
            newest--;
        }
        if (newest < 0) {
            return "";
        }
        states.subList(0, newest).clear();
        safe = noted;
        noted = states.get(0).checkpoint();
        return Json.text(states.get(0));
    }

    synchronized void recall(String notes) {
        if (notes.isEmpty()) {
            return;
        }
        try {
            State read = JSON.readValue(notes, State.class);
            recalled = new State(0, new TreeMap<>(read.positions()), read.source());
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("the notes of a source cannot be read: " + e.getOriginalMessage(), e);
        }
    }

    /** The number of the newest state that no crash goes back behind: what came before it, whoever sent it may forget. 0: none. */
    synchronized long safe() {
        return safe;
    }

    /** Where to go on; null to begin. */
    synchronized @Nullable State recalled() {
        return recalled;
    }
}
