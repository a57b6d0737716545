package io.lograft.client.core.produce;

/**
 * A producer id with its epoch, under which sequences are counted per partition.
 *
 * @param isTransactional true if this id and epoch belong to one transaction, and so cannot be replaced by others
 */
public record ProducerIdentity(long producerId, short epoch, boolean isTransactional) {
    public ProducerIdentity(long producerId, short epoch) {
        this(producerId, epoch, false);
    }
}
