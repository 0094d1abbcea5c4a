import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Transform } from "node:stream";
import { promisify } from "node:util";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { bundle, launch } from "../chromium.js";
import { eventually, freePort, listen, PROGRAM } from "../node.js";
import type { App, Settings } from "./site.js";

declare const app: App;

export const MODES = ["client", "peer"] as const;
export type Mode = (typeof MODES)[number];

const ENVIRONMENT = { env: { ...process.env, DEFRA_KEYRING_SECRET: "test secret" } };

/** A node that accepts browsers as peers, and relays between them. */
export class PeerNode {
  root = "";
  id = "";
  port = 0;
  tcpPort = 0;
  wsPort = 0;
  private process: ChildProcess | undefined;

  constructor(
    private readonly program = PROGRAM,
    private readonly flags = [
      "--relay-service",
      "--no-mdns",
      "--document-acp-type",
      "local",
      "--allowed-origins",
      "*",
    ],
  ) {}

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  async open(): Promise<this> {
    this.root = await mkdtemp(join(tmpdir(), "defradb-peer-"));
    [this.port, this.tcpPort, this.wsPort] = [await freePort(), await freePort(), await freePort()];
    await this.start();
    return this;
  }

  async start(): Promise<void> {
    const addresses = `/ip4/127.0.0.1/tcp/${this.tcpPort},/ip4/127.0.0.1/tcp/${this.wsPort}/ws`;
    const flags = ["--url", `127.0.0.1:${this.port}`, "--p2paddr", addresses, ...this.flags];
    const child = spawn(this.program, ["start", "--rootdir", this.root, ...flags], ENVIRONMENT);
    this.process = child;
    let log = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text) => {
        log = (log + text).slice(-2000);
      });
    }
    this.id = await eventually(async () =>
      child.exitCode === null ? (await this.call("GET", "p2p/info")).ID : "",
    );
    assert.equal(child.exitCode, null, log);
  }

  async kill(signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const child = this.process;
    this.process = undefined;
    if (child?.exitCode === null && child.kill(signal)) {
      await once(child, "exit");
    }
  }

  async close(): Promise<void> {
    await this.kill();
    await rm(this.root, { recursive: true, force: true });
  }

  async call(method: string, path: string, body?: object | string) {
    const text = typeof body === "object" ? JSON.stringify(body) : body;
    const headers = { "Content-Type": "application/json" };
    const response = await fetch(`${this.url}/api/v0/${path}`, { method, headers, body: text });
    const result = await response.text();
    assert.ok(response.ok && !result.includes('"errors":['), result);
    return JSON.parse(result || "null");
  }

  /** Returns the rows of a GraphQL request with one selection. */
  // biome-ignore lint/suspicious/noExplicitAny: the request decides the shape
  async query(query: string): Promise<any[]> {
    return Object.values((await this.call("POST", "graphql", { query })).data)[0] as [];
  }

  async run(...command: string[]): Promise<string> {
    const flags = [...command, "--rootdir", this.root, "--url", `127.0.0.1:${this.port}`];
    return (await promisify(execFile)(this.program, flags, ENVIRONMENT)).stdout.trim();
  }

  async digest(type: string): Promise<string> {
    return (
      /[0-9a-f]{64}/.exec(
        JSON.stringify(await this.call("GET", `p2p/digest?collections=${type}`)),
      )?.[0] ?? "none"
    );
  }

  async heads(docID: string): Promise<string[]> {
    return (await this.query(`{ latestCommits(docID: "${docID}") { cid } }`))
      .map((it) => it.cid)
      .sort();
  }
}

/** The link between one browser and the node, which a test can cut. */
class Cable {
  isPlugged = true;
  bytesPerMs = Number.POSITIVE_INFINITY;
  connections = 0;
  private readonly sockets = new Set<Socket>();
  private readonly server = createTcpServer((near) => {
    this.connections++;
    const far = connect(this.target, "127.0.0.1");
    for (const socket of [near, far]) {
      this.sockets.add(socket.setNoDelay());
      socket
        .on("error", () => {})
        .on("close", () => {
          this.sockets.delete(socket);
          near.destroy();
          far.destroy();
        });
    }
    return this.isPlugged
      ? near.pipe(this.slowed()).pipe(far).pipe(this.slowed()).pipe(near)
      : near.destroy();
  });

  constructor(private readonly target: number) {}

  private slowed(): Transform {
    return new Transform({
      transform: (chunk, _, done) => {
        const ms = chunk.length / this.bytesPerMs;
        return ms === 0 ? done(null, chunk) : void setTimeout(() => done(null, chunk), ms);
      },
    });
  }

  async open(): Promise<number> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return (this.server.address() as AddressInfo).port;
  }

  plug(isPlugged: boolean): void {
    this.isPlugged = isPlugged;
    for (const socket of isPlugged ? [] : this.sockets) {
      socket.destroy();
    }
  }

  close(): void {
    this.plug(false);
    this.server.close();
  }
}

/** A tab with the test application. */
export class Tab {
  id = "";

  constructor(
    readonly page: Page,
    readonly cable: Cable,
    readonly settings: Settings,
    private readonly url: string,
  ) {}

  /** Runs a function in the page. */
  run<T, A = undefined>(
    action: (application: App, argument: A) => T | Promise<T>,
    argument?: A,
  ): Promise<T> {
    return this.page.evaluate(`(${action})(app, ${JSON.stringify(argument)})`);
  }

  /** Loads the page, also in the middle of a sync. */
  async load(isPlain = false): Promise<this> {
    await this.page.goto(this.url);
    await this.page.evaluate(([it, plain]) => app.open(it, plain), [
      this.settings,
      isPlain,
    ] as const);
    this.id = isPlain ? "" : await this.run((it) => it.peer.id);
    return this;
  }

  /** Opens a further tab of the same browser. */
  async another(settings: Partial<Settings> = {}, isPlain = false): Promise<Tab> {
    const page = await this.page.context().newPage();
    return new Tab(page, this.cable, { ...this.settings, ...settings }, this.url).load(isPlain);
  }

  allow(others: Tab[]): Promise<void> {
    this.settings.browsers = others.map(({ id }) => id);
    return this.run((it, ids) => it.browsers.next(ids), this.settings.browsers);
  }

  sync = () => this.run((it) => it.peer.sync());
  status = () => this.run((it) => it.status());
  problems = () => this.run((it) => it.problems());
  all = () => this.run((it) => it.all());
  digest = () => this.run((it) => it.peer.digest(it.items));
  heads = (docID: string) => this.run((it, id) => it.peer.heads(id), docID);
  insert = (values: Record<string, unknown>) => this.run((it, all) => it.insert(all), values);
  patch = (id: string, values: object) =>
    this.run((it, a) => it.patch(a.id, { ...a.values }), { id, values });
  vote = (id: string, amount = 1) => this.run((it, a) => it.vote(a.id, a.amount), { id, amount });
  remove = (id: string) => this.run((it, key) => it.remove(key), id);

  /** Waits until the status has some values. */
  awaitStatus(expected: object): Promise<void> {
    return eventually(async () => {
      const status = await this.status();
      assert.deepEqual(status, { ...status, ...expected });
    });
  }

  /** Cuts the link to the node. */
  async goOffline(): Promise<void> {
    this.cable.plug(false);
    await this.awaitStatus({ state: "offline" });
  }

  async goOnline(): Promise<void> {
    this.cable.plug(true);
    await eventually(this.sync);
  }
}

/** Chromium, a node, and the server of the test application. */
export class World {
  readonly node = new PeerNode();
  browser!: Browser;
  url = "";
  private script = "";
  private types = 0;
  private readonly contexts: BrowserContext[] = [];
  private readonly cables: Cable[] = [];
  private readonly errors: Error[] = [];
  private readonly site = createServer((request, response) => {
    response.setHeader("Content-Type", request.url === "/" ? "text/html" : "text/javascript");
    response.end(request.url === "/" ? '<script src="site.js"></script>' : this.script);
  });

  async open(): Promise<void> {
    this.script = await bundle("test/peer/site.ts");
    [this.browser] = await Promise.all([launch(), this.node.open()]);
    this.url = `http://127.0.0.1:${await listen(this.site)}/`;
  }

  /** Closes the browsers of a test, and fails if one had an uncaught error. */
  async reset(): Promise<void> {
    await Promise.all(this.contexts.splice(0).map((context) => context.close()));
    for (const cable of this.cables.splice(0)) {
      cable.close();
    }
    assert.deepEqual(this.errors.splice(0), []);
  }

  async close(): Promise<void> {
    this.site.close().closeAllConnections();
    await Promise.all([this.browser.close(), this.node.close()]);
  }

  async addType(fields = "", directives = "", key = "@key"): Promise<string> {
    const name = `Item${++this.types}`;
    const sdl = `type ${name} ${directives} { id: String ${key} title: String votes: Int @crdt(type: pncounter) ${fields} }`;
    await this.node.call("POST", "schema", sdl);
    return name;
  }

  async newContext(): Promise<BrowserContext> {
    const context = await this.browser.newContext();
    context.setDefaultTimeout(90_000);
    this.contexts.push(context.on("weberror", (it) => this.errors.push(it.error())));
    return context;
  }

  /** Returns a tab of a new browser, which has not loaded the application yet. */
  async newTab(type: string, settings: Partial<Settings> = {}, node = this.node): Promise<Tab> {
    const cable = new Cable(node.wsPort);
    this.cables.push(cable);
    const path = this.cables.length % 2 === 0 ? "/http-path/defra%2F" : "";
    const nodes = [`/ip4/127.0.0.1/tcp/${await cable.open()}/ws${path}/p2p/${node.id}`];
    const page = await (await this.newContext()).newPage();
    return new Tab(page, cable, { type, nodes, ...settings }, this.url);
  }

  /** Returns a tab of a new browser in either mode, which has not loaded the application yet. */
  async newTabIn(mode: Mode, type: string, settings: Partial<Settings> = {}): Promise<Tab> {
    if (mode === "peer") {
      return this.newTab(type, settings);
    }
    const cable = new Cable(this.node.port);
    this.cables.push(cable);
    const url = `http://127.0.0.1:${await cable.open()}`;
    const page = await (await this.newContext()).newPage();
    return new Tab(page, cable, { type, nodes: [], url, ...settings }, this.url);
  }

  /** Returns a new browser that has synced with the node. */
  async join(type: string, settings: Partial<Settings> = {}): Promise<Tab> {
    const tab = await (await this.newTab(type, settings)).load();
    await tab.sync();
    return tab;
  }

  /** Lets browsers allow each other, and waits for their connections. */
  async connect(...tabs: Tab[]): Promise<void> {
    await Promise.all(tabs.map((tab) => tab.allow(tabs)));
    await eventually(async () => {
      const peers = (await Promise.all(tabs.map((tab) => tab.status()))).flatMap((it) => it.peers);
      assert.deepEqual(
        peers.filter(({ state }) => state !== "live"),
        [],
      );
      assert.equal(peers.length, tabs.length ** 2);
    });
  }

  /** Waits until browsers have the node's commits and no others, and returns the node's documents. */
  converged(type: string, ...tabs: Tab[]) {
    return eventually(async () => {
      const digest = await this.node.digest(type);
      const rows = await this.node.query(`{ ${type}(order: {id: ASC}) { _docID id title votes } }`);
      const expected = rows.map((it) => ({
        docID: it._docID,
        id: it.id,
        title: it.title,
        votes: it.votes ?? 0,
      }));
      for (const tab of tabs) {
        const shown = (await tab.all()).map(({ docID, id, title = null, votes }) => ({
          docID,
          id,
          title,
          votes,
        }));
        const { unconfirmed, pending } = await tab.status();
        assert.deepEqual(
          [shown, await tab.digest(), unconfirmed, pending],
          [expected, digest, 0, 0],
        );
      }
      return expected.map(({ docID: _, ...values }) => values);
    });
  }
}

export const world = new World();
