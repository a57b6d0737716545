package io.lograft.broker.http;

/**
 * Whether a web page has sent a request. A page can reach any machine that its browser can, but cannot change or omit
 * the headers that tell. Pure.
 */
public enum RequestOrigin {
    /** A program, or a person who has typed the address. */
    NO_PAGE,
    /** A page that was loaded from the request's own host and port. */
    OWN_PAGE,
    OTHER_PAGE;

    public static RequestOrigin of(WebRequest request) {
        RequestOrigin bySite = switch (request.header("Sec-Fetch-Site").orElse("none")) {
            case "none" -> NO_PAGE;
            case "same-origin" -> OWN_PAGE;
            default -> OTHER_PAGE;
        };
        return request.header("Origin")
                .map(origin -> bySite != OTHER_PAGE && isOwn(origin, request) ? OWN_PAGE : OTHER_PAGE)
                .orElse(bySite);
    }

    /** Behind a proxy that terminates TLS, a page with https is served over a connection without it. */
    private static boolean isOwn(String origin, WebRequest request) {
        String host = request.header("Host").orElse("");
        return origin.equals("https://" + host) || (!request.link().isEncrypted() && origin.equals("http://" + host));
    }
}
