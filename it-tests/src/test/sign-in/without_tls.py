"""Writes a record for each way that Python signs in without TLS. Arguments: Kafka address, user, password.

The user's Kerberos ticket is in the cache already.
"""

import sys

import confluent_kafka
import kafka

address, user, password = sys.argv[1:]

for mechanism in ("SCRAM-SHA-256", "GSSAPI"):
    producer = kafka.KafkaProducer(
        bootstrap_servers=address,
        acks="all",
        security_protocol="SASL_PLAINTEXT",
        sasl_mechanism=mechanism,
        sasl_plain_username=user,
        sasl_plain_password=password,
    )
    producer.send(user, f"kafka-python {mechanism}".encode()).get(60)
    producer.close()

    producer = confluent_kafka.Producer(
        {
            "bootstrap.servers": address,
            "security.protocol": "SASL_PLAINTEXT",
            "sasl.mechanisms": mechanism,
            "sasl.username": user,
            "sasl.password": password,
            "sasl.kerberos.kinit.cmd": "true",
        }
    )
    producer.produce(user, f"confluent-kafka {mechanism}".encode())
    producer.flush(60)
