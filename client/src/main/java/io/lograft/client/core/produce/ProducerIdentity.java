package io.lograft.client.core.produce;

/**
 * A producer id with its epoch, under which sequences are counted per partition.
 *
 * @param isTransactional it stands for one transaction, so no other identity can take its place
 */
public record ProducerIdentity(long producerId, short epoch, boolean isTransactional) {
    public ProducerIdentity(long producerId, short epoch) {
        this(producerId, epoch, false);
    }
}
