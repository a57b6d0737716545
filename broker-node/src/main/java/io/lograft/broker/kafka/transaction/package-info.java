/** The answers to transactional producers. */
package io.lograft.broker.kafka.transaction;
