// A stand-in for an OpenID provider, whose answers a test can change. It signs in the user alice without asking.
import assert from "node:assert/strict";
import { createHash, createPrivateKey, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";

/** `key` is a private JSON Web Key on the curve P-256. */
export async function startIssuer(url, key) {
  const issuer = {
    groups: [],
    audience: "lograft",
    lifeSeconds: 600,
    toldSeconds: 600,
    refusal: "",
    tokenEndpoint: `${url}/token`,
  };
  const challenges = new Map();
  const refreshTokens = new Set();

  const encoded = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  function tokens() {
    const exp = Math.ceil(Date.now() / 1000) + issuer.lifeSeconds;
    const claims = { iss: url, aud: issuer.audience, sub: "sso-alice", groups: issuer.groups, exp };
    const content = `${encoded({ alg: "ES256" })}.${encoded(claims)}`;
    const signer = { key: createPrivateKey({ key, format: "jwk" }), dsaEncoding: "ieee-p1363" };
    const refresh_token = randomUUID();
    refreshTokens.add(refresh_token);
    const access_token = `${content}.${sign("sha256", Buffer.from(content), signer).toString("base64url")}`;
    return { access_token, refresh_token, expires_in: issuer.toldSeconds };
  }

  /** A code and a refresh token are good for one use. */
  function isGranted(form) {
    if (form.get("grant_type") === "refresh_token") return refreshTokens.delete(form.get("refresh_token"));
    const challenge = challenges.get(form.get("code"));
    challenges.delete(form.get("code"));
    return challenge === createHash("sha256").update(form.get("code_verifier")).digest("base64url");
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
      challenges.set(code, asked.get("code_challenge"));
      const outcome = issuer.refusal ? { error: "access_denied", error_description: issuer.refusal } : { code };
      const answer = new URLSearchParams({ ...outcome, state: asked.get("state") });
      response.writeHead(302, { location: `${asked.get("redirect_uri")}?${answer}` }).end();
    } else {
      const form = new URLSearchParams(Buffer.concat(await request.toArray()).toString());
      if (!issuer.refusal && isGranted(form)) json(200, tokens());
      else json(400, { error: "invalid_grant" });
    }
  });
  await once(server.listen(new URL(url).port, "127.0.0.1"), "listening");
  return Object.assign(issuer, { close: () => server.close().closeAllConnections() });
}
