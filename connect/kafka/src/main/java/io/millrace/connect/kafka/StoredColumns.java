package io.millrace.connect.kafka;

import java.util.List;

/**
 * What a stream's stored state says about the columns that one reader needs.
 *
 * @param lacking those whose current values the topic does not have, and will not get from a copy that holds back all its readers
 * @param isOnDemand whether the topic has only the columns that were asked for, or is getting some of the lacking ones
 * @param isCopying whether a copy has yet to replace some of its rows
 */
public record StoredColumns(List<String> lacking, boolean isOnDemand, boolean isCopying) {
    public static final StoredColumns COMPLETE = new StoredColumns(List.of(), false, false);
}
