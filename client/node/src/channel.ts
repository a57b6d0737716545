// The connection of gRPC to one broker, and the credentials that its calls sign in with.

import { type CallOptions, Client, connectivityState, credentials, Metadata } from "@grpc/grpc-js";
import { version } from "./generated/version";
import {
  authorization,
  type FixedSecurity,
  identityOf,
  sameCertificates,
  type Security,
  tlsOf,
  withToken,
} from "./security";
import type { SecurityReader } from "./security-reader";

const OPTIONS = {
  "grpc.primary_user_agent": `lograft-node/${version}`,
  "grpc.max_receive_message_length": 128 << 20,
  // Node.js would take only 64 KiB in a round trip. The streams' own credit bounds the memory.
  "grpc-node.flow_control_window": 16 << 20,
  // A shared subchannel would keep the backoff of an earlier link.
  "grpc.use_local_subchannel_pool": 1,
};

// Pings notice a broker whose machine is gone.
const PINGS = { "grpc.keepalive_time_ms": 5_000, "grpc.keepalive_timeout_ms": 10_000 };

/** What one call needs to sign in. */
export interface SignIn {
  client: Client;
  metadata: Metadata;
  options: CallOptions;
  /** Tells the credentials from others. With a function as the token, it is set only when the call is sent. */
  identity: string;
  /** Why the function for the token has kept the call from being sent. */
  failure?: Error;
}

/** Each call gets the credentials as they are at that time. A new certificate gets a new connection. */
export class Channel {
  /** Keeps the link's streams after a change of the certificate. */
  readonly #first: Client;
  #client: Client;
  #security: Security | undefined;

  constructor(
    private readonly address: string,
    private readonly reader: SecurityReader,
    private readonly useProxy: boolean,
    private readonly sendsPings: boolean,
  ) {
    this.#security = reader.lastUsable();
    this.#first = this.#client = this.#connect(this.#security);
  }

  get isReady(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Reads the credentials again, and asks for the token if that is a function. Fails if they are unusable. */
  async current(): Promise<FixedSecurity | undefined> {
    this.#use(this.reader.current());
    return this.#security && withToken(this.#security);
  }

  signIn(headers: Metadata, timeoutMs: number): SignIn {
    this.#use(this.reader.lastUsable());
    const security = this.#security;
    const signIn: SignIn = {
      client: this.#client,
      metadata: headers.clone(),
      options: { deadline: Date.now() + timeoutMs },
      identity: "",
    };
    const sign = (fixed: FixedSecurity | undefined, metadata: Metadata) => {
      const login = fixed && authorization(fixed);
      if (login) metadata.set("authorization", login);
      signIn.identity = identityOf(fixed);
      return metadata;
    };
    if (typeof security?.token === "function") {
      signIn.options.credentials = credentials.createFromMetadataGenerator((_, done) => {
        withToken(security).then(
          (fixed) => done(null, sign(fixed, new Metadata())),
          (error: Error) => done((signIn.failure = error)),
        );
      });
    } else {
      sign(security as FixedSecurity | undefined, signIn.metadata);
    }
    return signIn;
  }

  close(): void {
    this.#first.close();
    if (this.#client !== this.#first) this.#client.close();
  }

  #use(now: Security | undefined): void {
    if (!sameCertificates(this.#security, now)) {
      const replaced = this.#client;
      this.#client = this.#connect(now);
      // Its running calls still get their answers.
      if (replaced !== this.#first) replaced.close();
    }
    this.#security = now;
  }

  #connect(security: Security | undefined): Client {
    const [transport, tlsOptions] = security ? tlsOf(security, this.address) : [credentials.createInsecure(), {}];
    return new Client(this.address, transport, {
      ...OPTIONS,
      ...(this.sendsPings && PINGS),
      ...tlsOptions,
      "grpc.enable_http_proxy": Number(this.useProxy),
    });
  }
}
