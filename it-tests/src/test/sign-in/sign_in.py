"""Writes a record for each way that Python signs in. Arguments: gRPC address, Kafka address, the user's files, token."""

import base64
import pathlib
import sys

import confluent_kafka
import grpc
import kafka

from lograft.v1 import log_service_pb2 as log
from lograft.v1 import log_service_pb2_grpc

address, kafka_address, directory, token = sys.argv[1:]
files = pathlib.Path(directory)
user, password = ((files / name).read_text("utf-8").rstrip("\n") for name in ("user", "password"))

for mechanism in ("PLAIN", "SCRAM-SHA-512"):
    producer = kafka.KafkaProducer(
        bootstrap_servers=kafka_address,
        acks="all",
        security_protocol="SASL_SSL",
        ssl_cafile=str(files / "ca.crt"),
        sasl_mechanism=mechanism,
        sasl_plain_username=user,
        sasl_plain_password=password,
    )
    producer.send(user, f"kafka-python {mechanism}".encode()).get(60)
    producer.close()

settings = dict(line.split("=", 1) for line in (files / "kcat.conf").read_text("utf-8").splitlines())
producer = confluent_kafka.Producer({**settings, "bootstrap.servers": kafka_address})
producer.produce(user, b"confluent-kafka")
producer.flush(60)

basic = base64.b64encode(f"{user}:{password}".encode()).decode()
with grpc.secure_channel(address, grpc.ssl_channel_credentials((files / "ca.crt").read_bytes())) as channel:
    for scheme, secret in (("Basic", basic), ("Bearer", token)):
        request = log.PublishOneRequest(topic=user, record=log.NewRecord(value=f"grpcio {scheme}".encode()))
        log_service_pb2_grpc.LogServiceStub(channel).PublishOne(request, metadata=[("authorization", f"{scheme} {secret}")])
