/**
 * The broker's directories on this machine: whether they can be used, which process uses them, and the space that is
 * reserved in them.
 */
package io.lograft.broker.app.disk;
