import pickle
import unittest
from types import SimpleNamespace

import grpc

from lograft._errors import of_call, refuses_producer, refuses_stream


def field(number, value):
    size = [len(value)] if len(value) < 128 else [len(value) % 128 + 128, len(value) // 128]
    return bytes([number << 3 | 2, *size]) + value


def status(code, **metadata):
    entries = b"".join(field(3, field(1, key.encode()) + field(2, value.encode())) for key, value in metadata.items())
    return b"\x08\x08" + field(3, field(2, field(1, f"ERROR_CODE_{code}".encode()) + field(2, b"lograft.io") + entries))


def error_of(message, trailer):
    trailers = [("grpc-status-details-bin", trailer)]
    call = SimpleNamespace(details=lambda: message, trailing_metadata=lambda: trailers, code=lambda: grpc.StatusCode.UNKNOWN)
    return of_call(call, "broker:7400")


class ErrorsTest(unittest.TestCase):
    def test_the_package_words_a_remedy_that_it_knows(self):
        error = error_of("for commands", status("UNAUTHENTICATED", reason="ä" * 200, remedy="PROVIDE_CREDENTIALS"))

        self.assertEqual(error.message, "ä" * 200 + "; pass the client's files with connect(security=DIR) or LOGRAFT_SECURITY")
        self.assertEqual(pickle.loads(pickle.dumps(error)).remedy, "PROVIDE_CREDENTIALS")
        self.assertEqual(error_of("full; wait", status("BUSY", reason="full", remedy="NEWER")).message, "full; wait")

    def test_only_the_data_prove_that_a_stream_wrote_nothing(self):
        self.assertTrue(refuses_stream(error_of("full", status("BUSY", limit="publish-streams"))))
        self.assertFalse(refuses_stream(error_of("full", status("BUSY", limit="publish-streams", may_be_written="true"))))
        self.assertFalse(refuses_stream(error_of("full", status("BUSY"))))

    def test_only_the_data_name_the_limit(self):
        self.assertTrue(refuses_producer(error_of("full", status("BUSY", limit="max.producer.states"))))
        self.assertFalse(refuses_producer(error_of("full (limit max.producer.states)", status("BUSY"))))

    def test_a_truncated_trailer_is_ignored(self):
        whole = status("BUSY", limit="open-calls")
        for size in range(len(whole)):
            self.assertEqual(error_of("full", whole[:size]).code, "UNAVAILABLE")
