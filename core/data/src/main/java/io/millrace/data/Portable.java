package io.millrace.data;

import java.io.Serializable;

/** A value in an {@link ObjectColumn} that goes to another process in a different form; see {@link BatchCodec}. */
public interface Portable {
    /** What the receiver gets instead. It may hold columns. */
    Serializable portableForm();
}
