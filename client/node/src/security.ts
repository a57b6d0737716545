// TLS and credentials.

import { isUtf8 } from "node:buffer";
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { checkServerIdentity } from "node:tls";
import { type ChannelCredentials, type ChannelOptions, credentials } from "@grpc/grpc-js";
import { LograftError, textOf } from "./errors";
import { within } from "./timeouts";

/** TLS, and at most one way to sign in: a password, a token or a certificate. Certificates and keys are PEM. */
export interface Security {
  /** The authorities to trust. Default: those of Node.js. */
  ca?: Buffer | string;
  user?: string;
  password?: string;
  /**
   * A function is called for each request, and once a second for each open stream. So let it keep its token, and return a
   * new one well before that expires. Open streams then continue with the new one.
   */
  token?: string | (() => string | Promise<string>);
  certificate?: Buffer | string;
  key?: Buffer | string;
}

/** Credentials whose token is no function. */
export type FixedSecurity = Security & { token?: string };

/** A security directory, the credentials themselves, or undefined for no TLS. */
export type SecuritySource = string | Security | undefined;

const TOKEN = /^[!-~]+$/;
const TOKEN_TIMEOUT_MS = 10_000;

/** The call that needed the token was not sent. */
export class TokenFailure extends LograftError {
  constructor(cause: unknown) {
    super("UNAVAILABLE", `the function for the token has failed: ${textOf(cause)}`);
  }
}

/** The credentials as they are now. Throws INVALID_CONFIG if no call could sign in with them. */
export function readSecurity(source: SecuritySource): Security | undefined {
  if (source === undefined || source === null) return undefined;
  const { ca, user, password, token, certificate, key } = typeof source === "string" ? readDirectory(source) : source;
  authorization({ user, password, token: typeof token === "function" ? undefined : token });
  return { ca, user, password, token, certificate, key };
}

/** Asks for the token if that is a function. Its failure may pass, as that of a broker does. */
export async function withToken(security: Security): Promise<FixedSecurity> {
  const { token: ask } = security;
  if (typeof ask !== "function") return security as FixedSecurity;
  try {
    const asked = (async () => ask())();
    if (!(await within(TOKEN_TIMEOUT_MS, asked))) throw new Error(`no answer within ${TOKEN_TIMEOUT_MS} ms`);
    const token = await asked;
    if (typeof token !== "string" || !TOKEN.test(token)) throw new Error("the result is no string of printable ASCII");
    return { ...security, token };
  } catch (error) {
    throw new TokenFailure(error);
  }
}

/** A text that changes whenever the credentials do. */
export function identityOf(security: FixedSecurity | undefined): string {
  return security ? `${authorization(security)} ${String(security.certificate)}` : "";
}

export function sameCertificates(one: Security | undefined, other: Security | undefined): boolean {
  return (["ca", "certificate", "key"] as const).every((name) => String(one?.[name]) === String(other?.[name]));
}

export function unusableDirectory(directory: string, cause: unknown): LograftError {
  return new LograftError("INVALID_CONFIG", `${directory} is not a usable security directory: ${String(cause)}`);
}

/** The content without a byte order mark. A zero byte is refused too, because UTF-16 is full of them. */
function text(file: string): string {
  const bytes = readFileSync(file);
  if (!isUtf8(bytes) || bytes.includes(0)) throw new Error(`${file} is not UTF-8 text; save it as UTF-8`);
  return new TextDecoder().decode(bytes);
}

/** Reads a directory that `lograft security` wrote, as the option --security does. */
export function readDirectory(directory: string): Security {
  const has = (name: string) => existsSync(join(directory, name));
  const content = (name: string) => {
    const found = text(join(directory, name));
    if (found === "") throw new Error(`the file ${name} is empty`);
    return found;
  };
  const read = (name: string) => (has(name) ? content(name) : undefined);
  const line = (name: string) => read(name)?.split(/\r?\n/)[0];
  try {
    const own = has("tls.crt") ? "tls" : "admin";
    return {
      ca: content("ca.crt"),
      user: has("password") ? line("user") : undefined,
      password: line("password"),
      token: line("token"),
      certificate: read(`${own}.crt`),
      key: read(`${own}.key`),
    };
  } catch (error) {
    throw unusableDirectory(directory, error);
  }
}

/**
 * The TLS settings for the broker at HOST:PORT. gRPC sends the host as the server name (SNI), and newer versions of Node.js
 * refuse an IP address there. So another name is sent in its place, and the certificate is checked against the host.
 */
export function tlsOf({ ca, key, certificate }: Security, address: string): [ChannelCredentials, ChannelOptions] {
  const host = address.replace(/:\d+$/, "").replace(/^\[(.*)]$/, "$1");
  const buffer = (pem?: Buffer | string) => (pem === undefined ? null : Buffer.from(pem));
  try {
    const tls = credentials.createSsl(buffer(ca), buffer(key), buffer(certificate), {
      checkServerIdentity: (_, shown) => checkServerIdentity(host, shown),
    });
    return [tls, isIP(host) ? { "grpc.ssl_target_name_override": "ip-address.invalid" } : {}];
  } catch (error) {
    throw new LograftError("INVALID_CONFIG", `the certificates are unusable: ${String(error)}`);
  }
}

/** The value of the header that signs a call in. */
export function authorization({ user, password, token }: FixedSecurity): string | undefined {
  if ((user === undefined) !== (password === undefined)) {
    throw new LograftError("INVALID_CONFIG", "a user and a password are needed together");
  }
  if (token !== undefined) {
    if (!TOKEN.test(token)) throw new LograftError("INVALID_CONFIG", "the token is empty or not ASCII");
    return `Bearer ${token}`;
  }
  return user === undefined ? undefined : `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}`;
}
