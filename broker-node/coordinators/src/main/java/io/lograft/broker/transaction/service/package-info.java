/**
 * Carries out clients' requests about transactions, independent of their protocol. Calls come on network threads and
 * never block.
 */
package io.lograft.broker.transaction.service;
