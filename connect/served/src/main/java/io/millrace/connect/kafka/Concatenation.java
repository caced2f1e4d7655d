package io.millrace.connect.kafka;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** The items of several sequences. Unlike the iterator of {@code Stream.flatMap}, it never holds a whole sequence in memory. */
final class Concatenation<T> implements Iterator<T> {
    private final Iterator<? extends Iterable<T>> rest;
    private Iterator<T> current = Collections.emptyIterator();

    Concatenation(List<? extends Iterable<T>> sequences) {
        this.rest = sequences.iterator();
    }

    @Override
    public boolean hasNext() {
        while (!current.hasNext() && rest.hasNext()) {
            current = rest.next().iterator();
        }
        return current.hasNext();
    }

    @Override
    public T next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return current.next();
    }
}
