/**
 * Carries out clients' requests to groups, independent of their protocol. Calls come on network threads and never block.
 */
package io.lograft.broker.group.service;
