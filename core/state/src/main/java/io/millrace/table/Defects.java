package io.millrace.table;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Numbers the defects of a table's rows, which are few; see {@link RowLog#COMPLETE}. One thread adds them, and any reads them. */
final class Defects {
    private final Map<TableChange.Defect, Integer> states =
            new HashMap<>(Map.of(TableChange.Defect.NONE, RowLog.COMPLETE));
    private volatile TableChange.Defect[] byState = {TableChange.Defect.NONE, TableChange.Defect.NONE};

    int stateOf(TableChange.Defect defect) {
        return states.computeIfAbsent(defect, added -> {
            TableChange.Defect[] all = Arrays.copyOf(byState, byState.length + 1);
            all[all.length - 1] = added;
            byState = all;
            return all.length - 1;
        });
    }

    TableChange.Defect of(int state) {
        return byState[state];
    }

    /** By each state so far, whether it is that of a row with all these columns. */
    boolean[] having(BitSet columns) {
        TableChange.Defect[] all = byState;
        boolean[] has = new boolean[all.length];
        for (int state = 0; state < all.length; state++) {
            has[state] = state != RowLog.DELETED && !all[state].columns().intersects(columns);
        }
        return has;
    }

    void write(DataOutput out) throws IOException {
        TableChange.Defect[] all = byState;
        out.writeInt(all.length);
        for (TableChange.Defect defect : Arrays.copyOfRange(all, RowLog.DELETED + 1, all.length)) {
            byte[] columns = defect.columns().toByteArray();
            out.writeInt(columns.length);
            out.write(columns);
            out.writeBoolean(defect.hasKey());
        }
    }

    /** It has to be new, so that the defects get their former states. */
    void read(DataInput in) throws IOException {
        for (int left = in.readInt() - byState.length; left > 0; left--) {
            byte[] columns = new byte[in.readInt()];
            in.readFully(columns);
            var unused = stateOf(new TableChange.Defect(BitSet.valueOf(columns), in.readBoolean()));
        }
    }
}
