// Reads a client's credentials again and again. Their files are replaced one by one, so they can be unusable for a moment.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { readSecurity, sameCertificates, type Security, type SecuritySource, unusableDirectory } from "./security";

/** Keeps the last usable credentials for all links of a client. */
export class SecurityReader {
  constructor(
    readonly source: SecuritySource,
    private last?: Security,
  ) {}

  /** The credentials as they are now. Throws INVALID_CONFIG if they are unusable. */
  current(): Security | undefined {
    const now = readSecurity(this.source);
    if (now && typeof this.source === "string") {
      try {
        checkComplete(now, this.last);
      } catch (error) {
        throw unusableDirectory(this.source, error);
      }
    }
    return (this.last = now);
  }

  /** The credentials as they are now, or else the last usable ones. Throws only if there never were any. */
  lastUsable(): Security | undefined {
    try {
      return this.current();
    } catch (error) {
      // The renewal of streams warns if the failure lasts.
      if (this.last) return this.last;
      throw error;
    }
  }
}

function checkComplete(now: Security, before: Security | undefined): void {
  const signsIn = ({ user, token, certificate }: Security) => (user ?? token ?? certificate) !== undefined;
  if (before && signsIn(before) && !signsIn(now)) throw new Error("its password, token or certificate is missing");
  if (before && sameCertificates(before, now)) return;
  const { certificate, key } = now;
  if (certificate === undefined && key === undefined) return;
  if (certificate === undefined || key === undefined) throw new Error("a certificate and its key are needed together");
  // OpenSSL reads the whole chain, but accepts any key of another type than the certificate's.
  createSecureContext({ cert: certificate, key });
  if (!new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))) {
    throw new Error("the key does not belong to the certificate");
  }
}
