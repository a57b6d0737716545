/**
 * Carries out clients' requests to queues, and guards their dead-letter topics, independent of the protocol. Calls come
 * on network threads and never block.
 */
package io.lograft.broker.queue.service;
