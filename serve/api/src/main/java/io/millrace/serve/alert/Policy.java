package io.millrace.serve.alert;

import io.millrace.serve.notify.Receiver;
import java.util.List;

/**
 * Who is told of the alerts of a source, and when.
 *
 * @param to names of receivers; empty for all
 * @param waitMillis for more alerts of the group, before the first is sent
 * @param intervalMillis between two messages of a group, at least
 * @param repeatMillis until people are reminded of an alert that nobody has acknowledged; 0 for never
 * @param resolveAfterMillis without a row, until an alert of a table without a primary key ends; 0 where rows go away
 */
record Policy(List<String> to, long waitMillis, long intervalMillis, long repeatMillis, long resolveAfterMillis) {
    static final String NOBODY = "none";

    /** For what has been waited for already. */
    static Policy atOnce(List<String> to) {
        return new Policy(to, 0, 0, 0, 0);
    }

    boolean reaches(Receiver receiver) {
        return to.isEmpty() || to.contains(receiver.name());
    }

    boolean isOfEvents() {
        return resolveAfterMillis > 0;
    }

    /** That an event has not come again is no news for people. */
    boolean tellsEnd(Receiver receiver) {
        return !isOfEvents() || !receiver.kind().isForPeople();
    }
}
