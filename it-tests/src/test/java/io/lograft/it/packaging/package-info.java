/** The archive, the image and the Compose files, and checks of the repository as a whole. */
package io.lograft.it.packaging;
