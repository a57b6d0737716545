/**
 * The entry of the option for remote storage. Every command loads it, so it only names the classes that do the work.
 */
package io.lograft.options.remote;
