import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";

export const PROGRAM = resolve(
  process.env.DEFRADB ?? "../../defradb-node/target/defradb/bin/defradb",
);

/** Repeats a check until it passes. */
export async function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  for (const end = Date.now() + 90_000; ; await setTimeout(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) {
        throw error;
      }
    }
  }
}

export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

export async function freePort(): Promise<number> {
  const server = createServer();
  const port = await listen(server);
  await once(server.close(), "close");
  return port;
}

/** A node that requires logins, with an OIDC provider. */
export class TestNode {
  root = "";
  port = 0;
  pagePort = 0;
  private folder = "";
  private admin = "";
  private issuer = "";
  private process: ChildProcess | undefined;
  private readonly keys = generateKeyPairSync("ec", { namedCurve: "P-256" });
  private readonly provider = createServer((request, response) => {
    const key = { ...this.keys.publicKey.export({ format: "jwk" }), kid: "1" };
    const discovery = { issuer: this.issuer, jwks_uri: `${this.issuer}/keys` };
    response.setHeader("Content-Type", "application/json");
    response.end(JSON.stringify(request.url === "/keys" ? { keys: [key] } : discovery));
  });

  constructor(private readonly network = "--no-p2p") {}

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  async open(): Promise<void> {
    this.folder = await mkdtemp(join(tmpdir(), "defradb-rxdb-"));
    this.root = join(this.folder, "node");
    this.issuer = `http://127.0.0.1:${await listen(this.provider)}`;
    this.port = await freePort();
    this.pagePort = await freePort();
    await this.newIdentity("admin");
    await this.start();
    this.admin = await this.identityToken("admin");
    await this.call("PUT", "roles/editor", { read: ["*"], write: ["*"] });
  }

  async start(): Promise<void> {
    const flags =
      `start --url 127.0.0.1:${this.port} ${this.network} --require-auth --node-acp-enable true ` +
      `--identity admin.json --document-acp-type local --oidc-issuer ${this.issuer} ` +
      `--oidc-audience defradb --allowed-origins http://127.0.0.1:${this.pagePort}`;
    const child = spawn(PROGRAM, [...flags.split(" "), "--rootdir", this.root], this.options());
    this.process = child;
    let log = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text) => {
        log = (log + text).slice(-2000);
      });
    }
    await eventually<unknown>(() => child.exitCode ?? fetch(`${this.url}/health-check`));
    assert.equal(child.exitCode, null, log);
  }

  async stop(): Promise<void> {
    if (this.process?.exitCode === null && this.process.kill()) {
      await once(this.process, "exit");
    }
  }

  /** Copies the node's folder while its process is suspended, as a snapshot of a disk does. */
  async copyTo(folder: string): Promise<void> {
    this.process?.kill("SIGSTOP");
    await cp(this.root, folder, { recursive: true }).finally(() => this.process?.kill("SIGCONT"));
  }

  async close(): Promise<void> {
    await this.stop();
    this.provider.close();
    await rm(this.folder, { recursive: true, force: true });
  }

  /** Returns the body of a successful response; by default, the administrator calls. */
  async text(method: string, path: string, body?: object | string, token = this.admin) {
    const response = await fetch(`${this.url}/api/v0/${path}`, {
      method,
      headers: { Authorization: `Bearer ${token}` },
      body: typeof body === "object" ? JSON.stringify(body) : body,
    });
    const text = await response.text();
    assert.ok(response.ok && !text.startsWith('{"errors"'), text);
    return text;
  }

  async call(method: string, path: string, body?: object | string, token?: string) {
    return JSON.parse((await this.text(method, path, body, token)) || "null");
  }

  /** Returns the rows of a GraphQL request with one selection. */
  async query(query: string, token?: string): Promise<Record<string, unknown>[]> {
    const { data } = await this.call("POST", "graphql", { query }, token);
    return Object.values(data)[0] as Record<string, unknown>[];
  }

  async apiKey(name: string, role = "editor"): Promise<string> {
    return (await this.call("POST", "api-keys", { name, roles: [role] })).key;
  }

  /** Returns the DID of a new identity. */
  async newIdentity(name: string): Promise<string> {
    const identity = await this.run("identity", "new");
    await writeFile(join(this.folder, `${name}.json`), identity, { mode: 0o600 });
    return JSON.parse(identity).DID;
  }

  identityToken(name: string): Promise<string> {
    return this.run("identity", "token", `${name}.json`, "--url", `127.0.0.1:${this.port}`);
  }

  oidcToken(sub: string, lifetimeSeconds = 900, roles = ["editor"]): string {
    const exp = Math.floor(Date.now() / 1000) + lifetimeSeconds;
    const claims = { iss: this.issuer, aud: "defradb", sub, exp, roles };
    const text = [{ alg: "ES256", kid: "1" }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
      .join(".");
    const key = { key: this.keys.privateKey, dsaEncoding: "ieee-p1363" } as const;
    return `${text}.${sign("sha256", Buffer.from(text), key).toString("base64url")}`;
  }

  private async run(...command: string[]): Promise<string> {
    const flags = [...command, "--rootdir", this.root];
    return (await promisify(execFile)(PROGRAM, flags, this.options())).stdout.trim();
  }

  private options() {
    return { cwd: this.folder, env: { ...process.env, DEFRA_KEYRING_SECRET: "test secret" } };
  }
}

export const node = new TestNode();
