package io.millrace.server.leader;

import java.util.Optional;

/** Where the terms of one project are kept. Calls throw Kafka's exceptions. */
interface Terms {
    /** Begins a new term, which ends the current one. */
    Term begin() throws InterruptedException;

    /** Empty if none has begun, or if it has expired. */
    Optional<Term> current() throws InterruptedException;
}
