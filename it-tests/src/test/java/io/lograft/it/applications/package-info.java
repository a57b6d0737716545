/**
 * One suite of promises for applications that are slow or fail, run with real processes against every client. Entry
 * class: {@link io.lograft.it.applications.ApplicationsTest}. The programs in Python and JavaScript are in
 * {@code src/test/applications}.
 */
package io.lograft.it.applications;
