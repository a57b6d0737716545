/** Describes the metadata quorum to clients of any protocol. */
package io.lograft.broker.service.quorum;
