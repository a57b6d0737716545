/**
 * The address of an external schema registry. The broker's settings and the commands check it here, and the option for
 * schemas calls it.
 */
package io.lograft.broker.app.schema;
