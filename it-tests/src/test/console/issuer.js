// A stand-in for an OpenID provider, whose answers a test can change. It signs in the user alice without asking.
// Its `habits` are those of a real provider:
//   keycloak  has none of the following
//   entra     refuses a renewal without scopes
//   okta      has groups only in ID tokens, and no nonce in a renewed one
//   auth0     encrypts its access token unless the browser has named an audience
//   google    demands a client secret
import assert from "node:assert/strict";
import { createHash, createPrivateKey, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";

/** `key` is a private JSON Web Key on the curve P-256. */
export async function startIssuer(url, key) {
  const issuer = {
    habits: "keycloak",
    groups: [],
    audience: "lograft",
    lifeSeconds: 600,
    toldSeconds: 600,
    refusal: "",
    tokenEndpoint: `${url}/token`,
  };
  /** What the browser has asked for, by code and by refresh token. */
  const requests = new Map();

  const encoded = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  function signed(claims) {
    const iat = Math.floor(Date.now() / 1000);
    const all = { iss: url, sub: "sso-alice", iat, exp: iat + 1 + issuer.lifeSeconds, ...claims };
    const content = `${encoded({ alg: "ES256" })}.${encoded(all)}`;
    const signer = { key: createPrivateKey({ key, format: "jwk" }), dsaEncoding: "ieee-p1363" };
    return `${content}.${sign("sha256", Buffer.from(content), signer).toString("base64url")}`;
  }

  function tokens(asked, isRenewal) {
    const { habits, groups, audience } = issuer;
    const refresh_token = randomUUID();
    requests.set(refresh_token, asked);
    const isEncrypted = habits === "auth0" && asked.get("audience") !== audience;
    const access_token = isEncrypted
      ? "a..b.c.d"
      : signed(habits === "okta" ? { aud: url } : { aud: audience, groups });
    const nonce = isRenewal && habits === "okta" ? undefined : asked.get("nonce");
    issuer.lastIdToken = signed({ aud: asked.get("client_id"), groups, nonce });
    return { access_token, id_token: issuer.lastIdToken, refresh_token, expires_in: issuer.toldSeconds };
  }

  /** Returns the status and the body. A code and a refresh token are good for one use. */
  function grant(form) {
    const isRenewal = form.get("grant_type") === "refresh_token";
    const ticket = form.get(isRenewal ? "refresh_token" : "code");
    const asked = requests.get(ticket);
    requests.delete(ticket);
    const refused = (error, error_description) => [400, { error, error_description }];
    if (issuer.habits === "google") return refused("invalid_request", "client_secret is missing.");
    if (issuer.habits === "entra" && isRenewal && !form.has("scope")) return refused("invalid_request", "AADSTS90009");
    const challenge = isRenewal || createHash("sha256").update(form.get("code_verifier")).digest("base64url");
    const isGranted = !issuer.refusal && asked && (isRenewal || challenge === asked.get("code_challenge"));
    return isGranted ? [200, tokens(asked, isRenewal)] : refused("invalid_grant");
  }

  const server = createServer(async (request, response) => {
    const { pathname, searchParams: asked } = new URL(request.url, url);
    const json = (status, body) =>
      response.writeHead(status, { "access-control-allow-origin": "*" }).end(JSON.stringify(body));
    if (pathname === "/.well-known/openid-configuration") {
      json(200, { authorization_endpoint: `${url}/authorize`, token_endpoint: issuer.tokenEndpoint });
    } else if (pathname === "/authorize") {
      assert.equal(asked.get("code_challenge_method"), "S256");
      const code = randomUUID();
      requests.set(code, asked);
      const outcome = issuer.refusal ? { error: "access_denied", error_description: issuer.refusal } : { code };
      const answer = new URLSearchParams({ ...outcome, state: asked.get("state") });
      response.writeHead(302, { location: `${asked.get("redirect_uri")}?${answer}` }).end();
    } else {
      const form = new URLSearchParams(Buffer.concat(await request.toArray()).toString());
      json(...grant(form));
    }
  });
  await once(server.listen(new URL(url).port, "127.0.0.1"), "listening");
  return Object.assign(issuer, { close: () => server.close().closeAllConnections() });
}
