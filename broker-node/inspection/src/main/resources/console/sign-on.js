// Single sign-on: OAuth's authorization code flow with PKCE. The browser gets an access token from the issuer, and signs in
// with it as with a pasted one, or else with the ID token and the secret behind its nonce. A tab keeps the refresh token, and
// renews the broker's session before the token expires.

/** @typedef {{ state: string, verifier: string, nonceSecret: string, page: string }} Departure */
/** @typedef {{ user: string, refreshToken: string, idToken: string, nonceSecret: string, dueMs: number }} Renewal */
/** @typedef {{ access_token: string, refresh_token?: string, id_token?: string, expires_in?: number }} Grant */
/** @typedef {Grant & { usesIdToken: boolean }} Tokens */
/** @typedef {{ authorization_endpoint: string, token_endpoint: string, end_session_endpoint?: string }} Endpoints */

/** The keys in a tab's storage. */
const DEPARTURE = "sign-on-departure";
const RENEWAL = "sign-on-renewal";
const LAST_TRY = "sign-on-last-try";
/** The key in the storage that all tabs share. A tab renews a session only while this names its user. */
const USER = "sign-on-user";

const TIMEOUT_MS = 10_000;
const RETRY_MS = 10_000;
const RENEWED_AFTER_SHARE = 0.7;
const LIFE_SECONDS_IF_UNKNOWN = 60;
/** The least time between two trips to the issuer that the user has not asked for. */
const TRIP_PAUSE_MS = 60_000;

/** An answer that will not change if the request is repeated. */
class Refusal extends Error {}

/** @type {Promise<boolean> | undefined} */
let renewing;
let lastRenewal = { endMs: 0, isDone: false };
/** Kept until the browser has left for the issuer, so that a sign-out that fails can be repeated. @type {string | undefined} */
let idTokenToSignOut;

/** The broker's settings, or null if it has no single sign-on. @returns {Promise<ConsoleSignOn | null>} */
export async function issuerSettings() {
  /** @type {SignInOptions} */
  const options = await (await request("api/sign-in-options")).json();
  return options.singleSignOn;
}

/**
 * Leaves for the issuer's page, which sends the browser back with a code.
 * @param {Record<string, string>} params further ones for that page
 */
export async function leaveForIssuer(params) {
  const { settings, endpoints } = await issuer();
  /** @type {Departure} */
  const departure = { state: randomText(), verifier: randomText(), nonceSecret: randomText(), page: location.hash };
  sessionStorage.setItem(DEPARTURE, JSON.stringify(departure));
  sessionStorage.setItem(LAST_TRY, String(Date.now()));
  go(endpoints.authorization_endpoint, {
    ...params,
    response_type: "code",
    client_id: settings.clientId,
    redirect_uri: home(),
    scope: settings.scope,
    state: departure.state,
    nonce: await hashOf(departure.nonceSecret),
    code_challenge: await hashOf(departure.verifier),
    code_challenge_method: "S256",
  });
}

/** Whether the user has chosen single sign-on and not signed out, so that this tab may go to the issuer by itself. */
export function mayLeaveUnasked() {
  return localStorage.getItem(USER) !== null && Date.now() - Number(sessionStorage.getItem(LAST_TRY)) > TRIP_PAUSE_MS;
}

/** Signs in if the issuer has just sent the browser back, and opens the page that the user had asked for. */
export async function finishSignOn() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("state")) return;
  /** @type {Departure | null} */
  const departure = JSON.parse(sessionStorage.getItem(DEPARTURE) ?? "null");
  sessionStorage.removeItem(DEPARTURE);
  history.replaceState(null, "", location.pathname + (departure?.page ?? ""));
  // This is the back button, or another site's attempt to sign the browser in as its own user.
  if (departure?.state !== answer.get("state")) return;
  const code = answer.get("code");
  if (code === null)
    throw new Error(`The issuer has refused: ${answer.get("error_description") ?? answer.get("error")}`);
  const tokens = await tokensFor({
    grant_type: "authorization_code",
    code,
    redirect_uri: home(),
    code_verifier: departure.verifier,
  });
  await beginSession(tokens, departure.nonceSecret);
  /** @type {CurrentUser} */
  const { user } = await (await request("api/access")).json();
  localStorage.setItem(USER, user);
  keep({ user, refreshToken: "", idToken: "", nonceSecret: departure.nonceSecret, dueMs: 0 }, tokens);
}

/** Renews the session if its token is about to expire. A page that nobody looks at asks nothing, so its session ends. */
export async function renewIfDue() {
  if ((renewal()?.dueMs ?? Infinity) <= Date.now()) await renew();
}

/**
 * Renews a session that the broker does not know, as after its restart. Returns whether a request is worth repeating.
 * @param {number} sentMs when that request was sent
 */
export async function renewIfLost(sentMs) {
  if (renewing) return renewing;
  if (lastRenewal.isDone) return lastRenewal.endMs >= sentMs || renew();
  return Date.now() - lastRenewal.endMs > RETRY_MS && renew();
}

/** Keeps all tabs from renewing their sessions. */
export function forgetSignOn() {
  localStorage.removeItem(USER);
  sessionStorage.removeItem(RENEWAL);
}

/**
 * Ends the session at the broker, and at the issuer if that is where it began.
 * @param {() => Promise<unknown>} atBroker
 */
export async function signOutEverywhere(atBroker) {
  if (localStorage.getItem(USER) !== null) idTokenToSignOut = renewal()?.idToken ?? "";
  forgetSignOn();
  await renewing;
  await atBroker();
  const { settings, endpoints } = idTokenToSignOut === undefined ? {} : await issuer();
  if (settings && endpoints?.end_session_endpoint) {
    const hint = idTokenToSignOut ? { id_token_hint: idTokenToSignOut } : undefined;
    go(endpoints.end_session_endpoint, { client_id: settings.clientId, post_logout_redirect_uri: home(), ...hint });
  } else {
    location.reload();
  }
}

/** @returns {Renewal | null} */
function renewal() {
  /** @type {Renewal | null} */
  const kept = JSON.parse(sessionStorage.getItem(RENEWAL) ?? "null");
  return kept?.user === localStorage.getItem(USER) ? kept : null;
}

/** @param {Renewal} before @param {Tokens} tokens */
function keep(before, tokens) {
  /** @type {Renewal} */
  const next = {
    user: before.user,
    refreshToken: tokens.refresh_token ?? before.refreshToken,
    idToken: tokens.id_token ?? before.idToken,
    nonceSecret: before.nonceSecret,
    dueMs: Date.now() + lifeSeconds(tokens) * 1000 * RENEWED_AFTER_SHARE,
  };
  sessionStorage.setItem(RENEWAL, JSON.stringify(next));
  return next;
}

/** The issuer tells only the access token's life, and an ID token may end earlier. @param {Tokens} tokens */
function lifeSeconds({ expires_in = LIFE_SECONDS_IF_UNKNOWN, id_token, usesIdToken }) {
  if (!usesIdToken || !id_token) return expires_in;
  /** @type {{ exp: number, iat: number }} */
  const { exp, iat } = JSON.parse(atob(id_token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/")));
  return Math.min(expires_in, exp - iat || expires_in);
}

/** A refresh token may be good for one use, so concurrent requests share a renewal. */
function renew() {
  renewing ??= renewOnce().then((isDone) => {
    renewing = undefined;
    lastRenewal = { endMs: Date.now(), isDone };
    return isDone;
  });
  return renewing;
}

/** After a failure the session lasts until its token expires, and the user then signs in again. */
async function renewOnce() {
  let kept = renewal();
  if (!kept?.refreshToken) return false;
  try {
    const tokens = await tokensFor({ grant_type: "refresh_token", refresh_token: kept.refreshToken });
    if (!renewal()) return false;
    kept = keep(kept, tokens);
    await beginSession(tokens, kept.nonceSecret);
    if (renewal()) return true;
    // The user has signed out in another tab meanwhile.
    await request("api/sign-out", { method: "POST" });
    return false;
  } catch (failure) {
    console.warn("The session was not renewed.", failure);
    const next = failure instanceof Refusal ? { refreshToken: "" } : { dueMs: Date.now() + RETRY_MS };
    if (renewal()) sessionStorage.setItem(RENEWAL, JSON.stringify({ ...kept, ...next }));
    return false;
  }
}

/** @param {Tokens} tokens @param {string} nonceSecret */
function beginSession({ access_token, id_token, usesIdToken }, nonceSecret) {
  if (usesIdToken && !id_token)
    throw new Refusal("The issuer has sent no ID token. Add openid to console.oidc.scopes.");
  const headers = { authorization: `Bearer ${usesIdToken ? id_token : access_token}` };
  return usesIdToken
    ? request("api/sign-in-by-id-token", { method: "POST", headers, body: new URLSearchParams({ nonceSecret }) })
    : request("api/sign-in", { method: "POST", headers });
}

/** Entra ID refuses a renewal without the scopes. @param {Record<string, string>} grant @returns {Promise<Tokens>} */
async function tokensFor(grant) {
  const { settings, endpoints } = await issuer();
  const body = new URLSearchParams({ ...grant, client_id: settings.clientId, scope: settings.scope });
  /** @type {Grant} */
  const granted = await (await request(endpoints.token_endpoint, { method: "POST", body })).json();
  if (!settings.usesIdToken && granted.access_token.split(".").length === 5) {
    throw new Refusal(
      "The issuer's access token is encrypted. Name an audience in console.oidc.authorization.endpoint.url, " +
        "or set console.oidc.id.token.enable=true.",
    );
  }
  return { ...granted, usesIdToken: settings.usesIdToken };
}

/** @returns {Promise<{ settings: ConsoleSignOn, endpoints: Endpoints }>} */
async function issuer() {
  const settings = await issuerSettings();
  if (!settings) throw new Refusal("This broker has no single sign-on, because console.oidc.client.id is not set.");
  if (settings.tokenUrl) {
    const endpoints = { authorization_endpoint: settings.authorizationUrl, token_endpoint: settings.tokenUrl };
    return { settings, endpoints };
  }
  const discovery = `${settings.issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
  /** @type {Endpoints} */
  const endpoints = await (await request(discovery)).json();
  if (new URL(endpoints.token_endpoint).origin !== new URL(discovery).origin) {
    throw new Refusal(
      `The issuer has its token endpoint at another host, ${endpoints.token_endpoint}. ` +
        "Set console.oidc.token.endpoint.url and console.oidc.authorization.endpoint.url.",
    );
  }
  return { settings, endpoints };
}

/** Throws unless the answer is a success. @param {string} url of the broker or the issuer @param {RequestInit} options */
async function request(url, options = {}) {
  const isOfBroker = url.startsWith("api/");
  const answer = await fetch(url, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }).catch((cause) => {
    const advice = `Check that this browser trusts its certificate, and that it allows the web origin ${location.origin}.`;
    throw new Error(isOfBroker ? "The broker does not answer." : `${url} does not answer. ${advice}`, { cause });
  });
  if (answer.ok) return answer;
  const text = await answer.text();
  const message = isOfBroker ? text : `${url} answers with status ${answer.status}: ${text.slice(0, 300)}`;
  if (!isOfBroker && text.includes("client_secret")) {
    throw new Refusal(`${message} The console has no secret, so it needs a provider that allows public clients.`);
  }
  throw [400, 401, 403].includes(answer.status) ? new Refusal(message) : new Error(message);
}

/** @param {string} endpoint which may have parameters of its own @param {Record<string, string>} params */
function go(endpoint, params) {
  const url = new URL(endpoint);
  if (!/^https?:$/.test(url.protocol)) throw new Refusal(`The issuer's endpoint ${endpoint} is no web address.`);
  for (const [name, value] of Object.entries(params)) url.searchParams.set(name, value);
  location.assign(url);
}

/** The console's address without a page, which the issuer must know as a redirect URI. */
function home() {
  return new URL(".", location.href).href;
}

/** @param {string} text */
async function hashOf(text) {
  return base64Url(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))));
}

function randomText() {
  return base64Url(crypto.getRandomValues(new Uint8Array(32)));
}

/** @param {Uint8Array} bytes */
function base64Url(bytes) {
  return btoa(String.fromCharCode(...bytes))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}
