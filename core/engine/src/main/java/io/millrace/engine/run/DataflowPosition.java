package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.engine.graph.Graph;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/**
 * What a dataflow's state has besides that of its instances and exchanges.
 *
 * @param epoch the last one that has run; 0 before the first
 * @param clockMillis the clock of that epoch
 * @param randomKey what its random numbers come from, in hexadecimal digits
 * @param shards into how many its keyed state is divided
 */
public record DataflowPosition(long epoch, long clockMillis, String randomKey, int shards) {
    public DataflowPosition {
        shards = Math.max(shards, Limits.SHARDS); // a stored one may lack the number
    }
    /** Of a dataflow that has never run. */
    public static DataflowPosition initial() {
        return new DataflowPosition(
                0, Long.MIN_VALUE, HexFormat.of().formatHex(RandomKey.create().bytes()), Limits.SHARDS);
    }

    /** Reads a part of kind {@link PartKinds#DATAFLOW}, behind its first byte. Sources say again that they have ended. */
    public static DataflowPosition read(StateInput part) throws IOException {
        long epoch = part.readLong();
        long clockMillis = part.readLong();
        byte[] key = new byte[RandomKey.BYTES];
        part.readFully(key);
        for (int left = part.readInt(); left > 0; left--) {
            var unused = part.readUTF();
        }
        return new DataflowPosition(
                epoch,
                clockMillis,
                HexFormat.of().formatHex(key),
                StateParts.Tail.read(part, clockMillis).shards());
    }

    public DataflowPosition withShards(int count) {
        return new DataflowPosition(epoch, clockMillis, randomKey, count);
    }

    /** So many epochs later. */
    public DataflowPosition after(long epochs, long newClockMillis) {
        return new DataflowPosition(epoch + epochs, Math.max(clockMillis, newClockMillis), randomKey, shards);
    }

    /** As a part of a snapshot. */
    public StateOutput toPart(Graph graph) {
        return new StateParts(graph, List.of(), List.of())
                .ofDataflow(
                        epoch,
                        clockMillis,
                        new RandomKey(HexFormat.of().parseHex(randomKey)),
                        List.of(),
                        new StateParts.Tail(shards, clockMillis));
    }
}
