/**
 * Share groups, which are the members of a queue. {@link io.lograft.broker.group.share.ShareGroup} is the entry. The
 * records that members hold are not known here: the leader of each partition leases them, in package {@code queue}.
 *
 * <p>The protocol is that of consumer groups without the revocation. Several members may read one partition, so a new
 * assignment counts at once. Pure. Owned by: the shard's loop.
 */
package io.lograft.broker.group.share;
