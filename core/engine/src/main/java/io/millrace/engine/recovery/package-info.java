/** What a pipeline keeps on disk to go on after a crash: the records of its epochs, and its state now and then. */
@org.jspecify.annotations.NullMarked
package io.millrace.engine.recovery;
