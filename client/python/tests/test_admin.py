"""The name of a new queue's dead-letter topic, which is the same as in the Java SDK."""

import unittest

from lograft._admin import dead_letter_topic


class DeadLetterTopicTest(unittest.TestCase):
    def test_it_has_a_hash_only_if_it_cannot_have_the_queues_name(self):
        self.assertEqual(dead_letter_topic("billing.mail_1-a"), "dlq.billing.mail_1-a")
        self.assertEqual(dead_letter_topic("größe 📦"), "dlq.gr__e___6438bee69fead29c")

    def test_no_two_queues_get_the_same(self):
        queues = ["a b", "a/b", "a_b", "a_b\n", dead_letter_topic("a b")[len("dlq.") :], "x" * 245, "x" * 246, "x" * 247]
        topics = {dead_letter_topic(queue) for queue in queues}
        self.assertEqual(len(topics), len(queues))
        for topic in topics:
            self.assertRegex(topic, r"\Adlq[.][a-zA-Z0-9._-]{1,245}\Z")
