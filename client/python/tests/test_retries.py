import unittest

from lograft._connection import Retries
from lograft._errors import LograftError

REFUSED = LograftError("UNAUTHENTICATED", "sign-in as 'alice' failed")


class RetriesTest(unittest.TestCase):
    def test_a_wrong_password_is_not_tried_again(self):
        self.assertFalse(Retries().allows(REFUSED))

    def test_a_stream_that_has_worked_waits_some_seconds_for_a_new_password(self):
        retries = Retries()
        retries.succeeded()
        pauses = []

        with self.assertLogs("lograft"):
            while retries.allows(REFUSED) and len(pauses) < 100:
                pauses.append(retries.pause("reading", REFUSED))

        self.assertGreater(sum(pauses), 2)
        self.assertLess(sum(pauses), 5)
