"""serializers.py write|read BOOTSTRAP REGISTRY DESCRIPTORS: Confluent's serializers for Python, in all formats.

Writes one record to each topic, or prints the topic and the writer of each record.
"""

import sys
from pathlib import Path
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, message_factory

action, bootstrap, url, descriptors = sys.argv[1:]
registry = SchemaRegistryClient({"url": url})
types = message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(Path(descriptors).read_bytes()).file)
Order = types["shop.Order"]
Line = message_factory.GetMessageClass(Order.DESCRIPTOR.nested_types_by_name["Line"])  # type: ignore[arg-type]


def write() -> None:
    producer = Producer({"bootstrap.servers": bootstrap})
    failures: list[object] = []

    def send(topic: str, serializer: Any, value: object) -> None:
        context = SerializationContext(topic, MessageField.VALUE, [])
        encoded = serializer(value, context)
        producer.produce(topic, encoded, headers=context.headers, on_delivery=lambda error, _: failures.append(error))

    plain = {"writer": "python", "counts": {"cup": 2}}
    avro = Path("order.avsc").read_text()
    send("avro", AvroSerializer(registry, avro), plain)
    send("json", JSONSerializer(Path("order.schema.json").read_text(), registry), plain)
    send("protobuf", ProtobufSerializer(Order, registry), Order(total={"cents": 5}, **plain))
    send("lines", ProtobufSerializer(Line, registry), Line(writer="python"))
    send("headers", AvroSerializer(registry, avro, conf={"schema.id.serializer": header_schema_id_serializer}), plain)
    producer.flush(60)
    if failures != [None] * 5:
        sys.exit(f"not all records were written: {failures}")


def read() -> None:
    deserializers = {
        "avro": AvroDeserializer(registry),
        "headers": AvroDeserializer(registry),
        "json": JSONDeserializer(None, schema_registry_client=registry),
        "protobuf": ProtobufDeserializer(Order, schema_registry_client=registry),
    }
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "python", "enable.auto.commit": False})
    partitions = [TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in deserializers]
    count = sum(consumer.get_watermark_offsets(partition, 60)[1] for partition in partitions)
    consumer.assign(partitions)
    for record in consumer.consume(count, 60):
        context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
        value = deserializers[record.topic()](record.value(), context)
        print(record.topic(), value["writer"] if isinstance(value, dict) else value.writer)
    consumer.close()


{"write": write, "read": read}[action]()
