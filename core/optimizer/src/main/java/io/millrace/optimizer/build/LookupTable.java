package io.millrace.optimizer.build;

import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;

/** A table whose connector finds rows by key: the right input of a {@link LookupJoinNode}. */
public record LookupTable(LogicalNode rows, LookupJoinNode.Lookups lookups) {}
