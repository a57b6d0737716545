CREATE TABLE IF NOT EXISTS orders (
    id       BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    customer VARCHAR NOT NULL,
    cents    BIGINT NOT NULL
);

-- The records that wait to be sent. Their size is limited, because later rows would pass one that the topic refuses.
CREATE TABLE IF NOT EXISTS outbox (
    id           BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    record_key   VARCHAR(1000) NOT NULL,
    record_value VARCHAR(100000) NOT NULL,
    seq          BIGINT,
    added        TIMESTAMP WITH TIME ZONE DEFAULT CURRENT_TIMESTAMP NOT NULL
);
-- The highest seq that a relay has given to a row.
CREATE TABLE IF NOT EXISTS outbox_counter AS SELECT CAST(0 AS BIGINT) AS last_seq;

CREATE TABLE IF NOT EXISTS bookings (
    order_id BIGINT PRIMARY KEY,
    cents    BIGINT NOT NULL
);
