"""Confluent's client for Python against Millrace, with a login. Run by BrokerClientsTest; a failed assertion fails that test."""
import json
import sys
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format, timestamp_pb2

SECONDS = 60
broker, registry_url, ca, user, password = sys.argv[1:]
LOGIN = {
    "bootstrap.servers": broker,
    "security.protocol": "SASL_SSL",
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.username": user,
    "sasl.password": password,
    "ssl.ca.location": ca,
}
registry = SchemaRegistryClient({
    "url": registry_url,
    "basic.auth.user.info": f"{user}:{password}",
    "ssl.ca.location": ca,
})

AVRO = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}, {"name": "item", "type": "string"}]}
JSON = {"title": "Order", "type": "object", "properties": {"id": {"type": "integer"}, "item": {"type": "string"}}}
# What protoc would generate. Order is not the first message, and the file has an import.
PROTO = """
    name: "order.proto" package: "shop" syntax: "proto3" dependency: "google/protobuf/timestamp.proto"
    message_type { name: "Other" }
    message_type {
      name: "Order"
      field { name: "id" number: 1 type: TYPE_INT64 label: LABEL_OPTIONAL }
      field { name: "item" number: 2 type: TYPE_STRING label: LABEL_OPTIONAL }
      field { name: "at" number: 3 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp" label: LABEL_OPTIONAL }
    }
"""
pool = descriptor_pool.Default()
pool.Add(text_format.Parse(PROTO, descriptor_pb2.FileDescriptorProto()))
Order = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def consumer(group, **settings):
    return Consumer({**LOGIN, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False, **settings})


def take(reader, count):
    events, deadline = [], time.monotonic() + SECONDS
    while len(events) < count and time.monotonic() < deadline:  # a call can return early, at the marker of a transaction
        events += reader.consume(count - len(events), 1)
    if len(events) != count or any(event.error() for event in events):
        partitions = [(p, reader.get_watermark_offsets(p, SECONDS)) for p in reader.position(reader.assignment())]
        raise AssertionError(f"wanted {count} events, got {[(e.error(), e.value()) for e in events]}; positions and ends: {partitions}")
    return events


def read(topic, count, **settings):
    reader = consumer("read-" + topic, **settings)
    reader.assign([TopicPartition(topic, 0)])
    events = take(reader, count)
    reader.close()
    return events


def transactional(name):
    producer = Producer({**LOGIN, "transactional.id": name})
    producer.init_transactions(SECONDS)
    return producer


def transactions():
    producer = transactional("letters")
    for value, end in (b"a", producer.commit_transaction), (b"b", producer.abort_transaction), (b"c", producer.commit_transaction):
        producer.begin_transaction()
        producer.produce("letters", value, partition=0)
        producer.flush(SECONDS)
        end(SECONDS)
    assert [e.value() for e in read("letters", 2, **{"isolation.level": "read_committed"})] == [b"a", b"c"]
    assert [e.value() for e in read("letters", 3, **{"isolation.level": "read_uncommitted"})] == [b"a", b"b", b"c"]

    # Consume, transform, produce: the offsets of a group are committed with the transaction, in both group protocols.
    for protocol in "classic", "consumer":
        reader = consumer(protocol, **{"group.protocol": protocol})
        reader.subscribe(["letters"])
        position = [TopicPartition("letters", 0, take(reader, 1)[0].offset() + 1)]
        for end, committed in (producer.abort_transaction, False), (producer.commit_transaction, True):
            producer.begin_transaction()
            producer.send_offsets_to_transaction(position, reader.consumer_group_metadata(), SECONDS)
            end(SECONDS)
            assert (reader.committed([TopicPartition("letters", 0)], SECONDS)[0].offset == 1) == committed
        reader.close()

    producer.begin_transaction()
    producer.produce("letters", b"zombie", partition=0)
    producer.flush(SECONDS)
    transactional("letters")
    try:
        producer.commit_transaction(SECONDS)
        raise AssertionError("the older producer was not fenced")
    except KafkaException as e:
        assert e.args[0].code() == KafkaError._FENCED, e


def serializers():
    """Order 1 is aborted. Order 2 has its schema's id in front, and order 3 its GUID in a header."""
    producer = transactional("orders")
    for number, settings in (1, {}), (2, {}), (3, {"schema.id.serializer": header_schema_id_serializer}):
        order = {"id": number, "item": "crème"}
        producer.begin_transaction()
        for topic, serializer, value in (
            ("avro_in", AvroSerializer(registry, json.dumps(AVRO), conf=settings), order),
            ("json_in", JSONSerializer(json.dumps(JSON), registry, conf=settings), order),
            ("protobuf_in", ProtobufSerializer(Order, registry, settings), Order(**order, at=timestamp_pb2.Timestamp(seconds=1))),
        ):
            context = SerializationContext(topic, MessageField.VALUE, [])
            data = serializer(value, context)
            producer.produce(topic, data, partition=0, headers=context.headers)
        producer.flush(SECONDS)
        (producer.abort_transaction if number == 1 else producer.commit_transaction)(SECONDS)

    # A pipeline has copied each topic, with the item in upper case.
    for topic, deserializer in (
        ("avro_out", AvroDeserializer(registry)),
        ("json_out", JSONDeserializer(None, schema_registry_client=registry)),
        ("protobuf_out", ProtobufDeserializer(Order, schema_registry_client=registry)),
    ):
        orders = [deserializer(e.value(), SerializationContext(topic, MessageField.VALUE, e.headers())) for e in read(topic, 2)]
        expected = [{"id": 2, "item": "CRÈME"}, {"id": 3, "item": "CRÈME"}]
        assert orders == ([Order(**order) for order in expected] if topic == "protobuf_out" else expected), (topic, orders)

    # A serializer that registers nothing finds its schema, or takes the latest one.
    for settings in {"auto.register.schemas": False}, {"auto.register.schemas": False, "use.latest.version": True}:
        registry.clear_caches()
        data = ProtobufSerializer(Order, registry, settings)(Order(id=4), SerializationContext("protobuf_in", MessageField.VALUE))
        assert int.from_bytes(data[1:5]) == registry.get_latest_version("protobuf_in-value").schema_id

    try:
        registry.register_schema("avro_in-value", Schema(json.dumps({**AVRO, "fields": [{"name": "new", "type": "int"}]}), "AVRO"))
        raise AssertionError("an incompatible schema was accepted")
    except SchemaRegistryError as e:
        assert e.http_status_code == 409, e


transactions()
serializers()
