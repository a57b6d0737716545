/**
 * {@code transaction …}: transactional ids and their open transactions. {@link
 * io.lograft.cli.transaction.TransactionCommand} is the entry. Runs on the main thread; uses the public SDK only.
 */
package io.lograft.cli.transaction;
