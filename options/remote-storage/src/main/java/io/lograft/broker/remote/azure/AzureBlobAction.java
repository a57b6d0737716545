package io.lograft.broker.remote.azure;

/** What a call does, with the letter that a SAS needs for it. */
enum AzureBlobAction {
    WRITE("write", 'w'),
    READ("read", 'r'),
    LIST("list", 'l'),
    DELETE("delete", 'd');

    final String verb;
    final char sasPermission;

    AzureBlobAction(String verb, char sasPermission) {
        this.verb = verb;
        this.sasPermission = sasPermission;
    }
}
