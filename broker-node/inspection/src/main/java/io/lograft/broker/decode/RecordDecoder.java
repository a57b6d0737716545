package io.lograft.broker.decode;

import io.lograft.client.ConsumerRecord;

/** Decodes the keys and values of records to JSON. Thread-safe. A call may block, and reports bad input in its result. */
public interface RecordDecoder {
    /** Leaves every key and value as it is. */
    RecordDecoder NONE = new RecordDecoder() {
        @Override
        public DecodedKeyOrValue key(ConsumerRecord record) {
            return new DecodedKeyOrValue.Plain();
        }

        @Override
        public DecodedKeyOrValue value(ConsumerRecord record) {
            return new DecodedKeyOrValue.Plain();
        }
    };

    DecodedKeyOrValue key(ConsumerRecord record);

    DecodedKeyOrValue value(ConsumerRecord record);
}
