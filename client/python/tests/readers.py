"""Loops of an application that pass each record of a subscription to a handler."""

POLL_SECONDS = 60


def in_a_loop(orders, handle):
    for record in orders:
        handle(record)


def by_polls(orders, handle, max_records=1):
    while not orders.has_ended:
        for record in orders.poll(POLL_SECONDS, max_records):
            handle(record)
