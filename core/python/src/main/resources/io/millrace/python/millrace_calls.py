"""Calls a function for the rows of an Arrow batch."""

import time

import pyarrow as pa

from millrace_signatures import options_of
from millrace_values import type_of

# A table function's answer ends after the input row that reaches this many output rows.
MAX_OUTPUT_ROWS = 65_536


class BatchCall:
    """Answers for as many rows as take `slice_seconds`, so that the time limit applies to one call of the function."""

    def __init__(self, function, request, slice_seconds, describe_error):
        options = options_of(function)
        self.function = function
        self.arrays = options.get("arrays")
        self.is_strict = request["strict"] or options.get("strict") or self.arrays == "numpy"
        self.parameters = [type_of(each) for each in request["parameters"]]
        self.result = type_of(request["result"])
        self.schema = pa.schema([(str(i), each.arrow) for i, each in enumerate(self.parameters)])
        self.slice_seconds = slice_seconds
        self.describe_error = describe_error

    def __call__(self, message):
        """Returns the failures, and the results of the first rows as an Arrow message."""
        batch = pa.ipc.read_record_batch(pa.py_buffer(message), self.schema)
        failures = []
        compute = self.over_arrays if self.arrays else self.over_rows
        results = compute(batch, time.monotonic() + self.slice_seconds, failures)
        return failures, pa.RecordBatch.from_arrays([results], names=["result"]).serialize()

    def rows_of(self, batch):
        columns = [each.to_list(column) for each, column in zip(self.parameters, batch.columns)]
        return list(zip(*columns)) if columns else [()] * batch.num_rows

    def over_rows(self, batch, deadline, failures):
        try:
            rows = self.rows_of(batch)
        except Exception:
            rows = None  # Python cannot represent some value, such as the year 10000.
        complete = self.complete_rows(batch)
        is_called = None if complete is None else complete.to_pylist()
        results = []
        output_rows = 0
        for row in range(batch.num_rows):
            value = None
            try:
                if is_called is None or is_called[row]:
                    arguments = rows[row] if rows else self.rows_of(batch.slice(row, 1))[0]
                    value = self.result.encoded(self.function(*arguments))
            except BaseException as error:
                failures.append({"row": row, **self.describe_error(error)})
            results.append(value)
            if type(value) is list:
                output_rows += len(value)
            if output_rows >= MAX_OUTPUT_ROWS or time.monotonic() > deadline:
                break
        return pa.array(results, self.result.arrow)

    def over_arrays(self, batch, deadline, failures):
        """Finds the rows that raise by halving the batch."""
        parts = []
        pending = [(0, batch.num_rows)]
        while pending and not (parts and time.monotonic() > deadline):
            start, count = pending.pop()
            try:
                parts.append(self.skipping_nulls(batch.slice(start, count)))
            except BaseException as error:
                if count == 1:
                    failures.append({"row": start, **self.describe_error(error)})
                    parts.append(pa.nulls(1, self.result.arrow))
                else:
                    half = count // 2
                    pending += [(start + half, count - half), (start, half)]
        return parts[0] if len(parts) == 1 else pa.concat_arrays(parts)

    def complete_rows(self, batch):
        """A mask of the rows for which the function is called; None for all."""
        mask = None
        for column in batch.columns if self.is_strict else ():
            if column.null_count:
                from pyarrow import compute

                mask = column.is_valid() if mask is None else compute.and_(mask, column.is_valid())
        return mask

    def skipping_nulls(self, batch):
        mask = self.complete_rows(batch)
        if mask is None:
            return self.with_arrays(batch)
        if mask.true_count == 0:
            return pa.nulls(batch.num_rows, self.result.arrow)
        from pyarrow import compute

        positions = compute.subtract(compute.cumulative_sum(mask.cast(pa.int32())), 1)
        return self.with_arrays(batch.filter(mask)).take(compute.if_else(mask, positions, None))

    def with_arrays(self, batch):
        columns = batch.columns
        if self.arrays == "numpy":
            columns = [each.to_numpy(column) for each, column in zip(self.parameters, columns)]
        results = self.result.to_array(self.function(*columns))
        if len(results) != batch.num_rows:
            raise ValueError(f"it returned {len(results)} values for {batch.num_rows} rows")
        return results
