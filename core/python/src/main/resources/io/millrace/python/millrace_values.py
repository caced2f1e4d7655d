"""Converts between Arrow's values and those of a function. ArrowTypes.java describes the types."""

import collections.abc
import dataclasses
import datetime
import decimal
import json
import numbers
import operator
import reprlib
import struct
import uuid

import pyarrow as pa

NEVER_MISSING = frozenset((str, int, bool, bytes, list, tuple, dict))


@dataclasses.dataclass
class Type:
    """`encode` checks a result, so that Arrow neither refuses nor truncates it. Neither function gets None."""

    arrow: pa.DataType
    encode: object
    decode: object = None

    def __post_init__(self):
        # NaN is a value of these, or of the one column of a row.
        self.has_nan = pa.types.is_floating(self.arrow) or pa.types.is_struct(self.arrow)

    def encoded(self, value):
        if value is None or (type(value) not in NEVER_MISSING and is_missing(value, self.has_nan)):
            return None
        return self.encode(value)

    def decoded(self, value):
        return value if value is None or self.decode is None else self.decode(value)

    def to_list(self, array):
        values = array.to_pylist()
        return values if self.decode is None else [self.decoded(value) for value in values]

    def to_numpy(self, array):
        if self.decode is None and not pa.types.is_nested(self.arrow):
            return array.to_numpy(zero_copy_only=False, writable=True)
        import numpy

        return numpy.fromiter(self.to_list(array), dtype=object, count=len(array))

    def to_array(self, values):
        """Converts the result of a function over arrays."""
        if isinstance(values, pa.ChunkedArray):
            values = values.combine_chunks()
        elif is_numpy_vector(values):
            values = pa.array(values)
        if isinstance(values, pa.Array):
            if values.type == self.arrow:
                return values
            if is_castable(values.type, self.arrow):
                return values.cast(self.arrow)
            values = values.to_pylist()
        return pa.array([self.encoded(value) for value in elements(values)], self.arrow)


def is_missing(value, has_nan):
    """Whether it is one of the values by which pandas and NumPy mark what is missing. Neither need be installed."""
    name = type(value).__name__
    if isinstance(value, float) or name in ("float16", "float32"):
        return not has_nan and value != value
    return name in ("NAType", "NaTType") or (name in ("datetime64", "timedelta64") and value != value)


def is_numpy_vector(values):
    return getattr(values, "ndim", 0) == 1 and getattr(values.dtype, "kind", "O") in "biufMm"


def is_castable(source, target):
    kinds = (pa.types.is_integer, pa.types.is_timestamp, pa.types.is_duration)
    return any(kind(source) and kind(target) for kind in kinds) or (source, target) == (pa.float32(), pa.float64())


def mismatch(value, expected):
    return TypeError(f"it returned {reprlib.repr(value)}, which is not {expected}")


def plain(value):
    """NumPy's scalars and arrays as Python's."""
    return value.tolist() if hasattr(value, "tolist") else value


def instance(value, classes, expected):
    if not isinstance(value, classes) and not isinstance(value := plain(value), classes):
        raise mismatch(value, expected)
    return value


def elements(value):
    if isinstance(value, (str, bytes, collections.abc.Mapping)) or not isinstance(value, collections.abc.Iterable):
        raise mismatch(value, "a sequence")
    return value


def integer(bits):
    limit = 1 << (bits - 1)

    def encode(value):
        if isinstance(value, (float, decimal.Decimal)) and abs(value) <= limit and value == int(value):
            value = int(value)
        number = int(operator.index(instance(value, int, "an integer")))
        if not -limit <= number < limit:
            raise mismatch(value, f"an integer of {bits} bits")
        return number

    return Type(getattr(pa, f"int{bits}")(), encode)


def double(value):
    return float(instance(value, (float, numbers.Real, decimal.Decimal), "a number"))


def real(value):
    return struct.unpack("<f", struct.pack("<f", double(value)))[0]  # raises at an overflow


def numeric(precision, scale):
    context = decimal.Context(prec=precision, rounding=decimal.ROUND_HALF_UP, traps=[])
    unit = decimal.Decimal(1).scaleb(-scale)

    def encode(value):
        number = instance(value, (decimal.Decimal, int, float), "a number")
        rounded = context.quantize(decimal.Decimal(str(number) if isinstance(number, float) else number), unit)
        if not rounded.is_finite():
            raise mismatch(value, f"a numeric({precision}, {scale})")
        return rounded

    return Type(pa.decimal128(precision, scale), encode)


def timestamp(has_zone):
    def encode(value):
        value = instance(value, datetime.datetime, "a datetime")
        if (value.utcoffset() is not None) != has_zone:
            raise mismatch(value, "a datetime with a time zone" if has_zone else "a datetime without a time zone")
        return value

    return Type(pa.timestamp("us", "+00:00" if has_zone else None), encode)


def json_part(value):
    if is_missing(value, True):
        return None
    if hasattr(value, "tolist"):
        return value.tolist()
    raise mismatch(value, "a JSON value")


class ExactFloat(float):
    """A JSON number that no float equals. Arithmetic sees the nearest one, but a result that has the number keeps its digits."""

    exists = False


def json_number(text):
    number = float(text)
    if (len(text) <= 15 and "e" not in text.lower()) or decimal.Decimal(repr(number)) == decimal.Decimal(text):
        return number
    ExactFloat.exists = True
    number = ExactFloat(text)
    number.text = text
    return number


def json_value(text):
    return json.loads(text, parse_float=json_number)


def json_dump(value):
    return json.dumps(value, ensure_ascii=False, allow_nan=False, default=json_part)


def exact_json_dump(value):
    if isinstance(value, ExactFloat):
        return value.text
    if isinstance(value, dict):
        # json_dump spells the keys that are not strings.
        members = (json_dump({key: 0})[1:-2] + exact_json_dump(member) for key, member in value.items())
        return "{" + ", ".join(members) + "}"
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(map(exact_json_dump, value)) + "]"
    return json_dump(value)


def json_text(value):
    return (exact_json_dump(value) if ExactFloat.exists else json_dump(value)).encode()


def list_of(element):
    element = type_of(element)
    return Type(
        pa.list_(element.arrow),
        lambda value: [element.encoded(each) for each in elements(value)],
        element.decode and (lambda value: [element.decoded(each) for each in value]),
    )


def map_of(key, value):
    key, value = type_of(key), type_of(value)
    return Type(
        pa.list_(pa.struct([("key", key.arrow), ("value", value.arrow)])),
        lambda given: [
            (key.encoded(k), value.encoded(v)) for k, v in instance(given, collections.abc.Mapping, "a dict").items()
        ],
        lambda entries: {key.decoded(each["key"]): value.decoded(each["value"]) for each in entries},
    )


def row_of(fields):
    types = {name: type_of(each) for name, each in fields.items()}

    def encode(row):
        values = row
        if isinstance(row, collections.abc.Mapping) and types.keys() == row.keys():
            values = [row[name] for name in types]
        elif dataclasses.is_dataclass(row):
            values = [getattr(row, name) for name in types]
        elif len(types) == 1 and not isinstance(row, tuple):
            values = [row]
        if not isinstance(values, (tuple, list)) or len(values) != len(types):
            raise mismatch(row, f"a row with the columns {', '.join(types)}")
        return tuple(each.encoded(value) for each, value in zip(types.values(), values))

    return Type(
        pa.struct([(name, each.arrow) for name, each in types.items()]),
        encode,
        lambda row: {name: each.decoded(row[name]) for name, each in types.items()},
    )


TYPES = {
    "boolean": lambda: Type(pa.bool_(), lambda value: instance(value, bool, "a bool")),
    "integer": integer,
    "real": lambda: Type(pa.float32(), real),
    "double": lambda: Type(pa.float64(), double),
    "numeric": numeric,
    "text": lambda: Type(pa.string(), lambda value: instance(value, str, "a str").encode()),
    "json": lambda: Type(pa.string(), json_text, json_value),
    "uuid": lambda: Type(pa.string(), lambda value: str(uuid.UUID(str(value))), uuid.UUID),
    "bytes": lambda: Type(pa.binary(), lambda value: bytes(instance(value, (bytes, bytearray), "bytes"))),
    "date": lambda: Type(pa.date32(), lambda value: instance(value, datetime.date, "a date")),
    "time": lambda: Type(pa.time32("ms"), lambda value: instance(value, datetime.time, "a time")),
    "timestamp": timestamp,
    "duration": lambda: Type(pa.duration("ms"), lambda value: instance(value, datetime.timedelta, "a timedelta")),
    "list": list_of,
    "map": map_of,
    "row": row_of,
}


def type_of(description):
    return TYPES[description[0]](*description[1:])
