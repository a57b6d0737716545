CREATE TABLE IF NOT EXISTS orders (
    id       BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    customer VARCHAR NOT NULL,
    cents    BIGINT NOT NULL
);

-- The records that wait to be sent. Only the relay sets seq, and takes its values from outbox_seq.
CREATE TABLE IF NOT EXISTS outbox (
    id           BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    record_key   VARCHAR NOT NULL,
    record_value VARCHAR NOT NULL,
    seq          BIGINT
);
CREATE SEQUENCE IF NOT EXISTS outbox_seq;

CREATE TABLE IF NOT EXISTS bookings (
    order_id BIGINT PRIMARY KEY,
    cents    BIGINT NOT NULL
);
