import type { Multiaddr } from "@multiformats/multiaddr";
import { filter, type Observable, Subscription } from "rxjs";
import type { Catalog } from "./catalog.js";
import { Link, type Route } from "./link.js";
import { Network } from "./network.js";
import type { LinkStatus } from "./options.js";
import type { Replica } from "./replica.js";
import { Server } from "./server.js";

/** What the tab that talks to peers needs. */
export interface Context {
  id: string;
  replica: Replica;
  catalog: Catalog;
  nodes: Map<string, Multiaddr[]>;
  iceServers: RTCIceServer[];
  browsers$: Observable<string[]>;
  /** Reports the changes of all tabs, and whether they have added commits. */
  changed$: Observable<boolean>;
}

/** Runs a link for each allowed peer. One tab of a database has it at a time. */
export class Leader {
  private readonly links = new Map<string, Link>();
  private readonly subscriptions = new Subscription();
  private network: Network | undefined;

  constructor(
    private readonly context: Context,
    private readonly onStatus: () => void,
  ) {}

  get statuses(): LinkStatus[] {
    return [...this.links.values()].map(({ status }) => status);
  }

  async start(): Promise<void> {
    const { replica, catalog, nodes, iceServers, browsers$, changed$ } = this.context;
    const { store } = replica;
    await store.setNodes([...nodes.keys()]);
    const server = new Server(store, catalog, changed$);
    const retry = () => this.each((link) => link.noteRoute());
    const network = await Network.start(store.self.peerKey, nodes, iceServers, server, retry);
    this.network = network;
    for (const id of nodes.keys()) {
      this.add(id, true, network.routeToNode(id));
    }
    globalThis.addEventListener("online", retry);
    this.subscriptions.add(() => globalThis.removeEventListener("online", retry));
    this.subscriptions.add(browsers$.subscribe((ids) => this.allow(network, ids)));
    this.subscriptions.add(
      changed$.pipe(filter(Boolean)).subscribe(() => this.each((link) => link.wake())),
    );
  }

  async stop(): Promise<void> {
    this.subscriptions.unsubscribe();
    this.each((link) => link.stop());
    await this.network?.stop();
  }

  /** Runs a round with each node. Resolves with an error unless one of them has succeeded. */
  async sync(): Promise<string | undefined> {
    const links = [...this.links.values()].filter(({ isNode }) => isNode);
    const rounds = links.map(async (link) => {
      const error = await link.rounds.request();
      return error === undefined ? undefined : Promise.reject(error);
    });
    return Promise.any(rounds).catch((failures: AggregateError) => failures.errors.join("; "));
  }

  private each(action: (link: Link) => void): void {
    this.links.forEach(action);
  }

  private add(id: string, isNode: boolean, route: Route): void {
    const { replica, catalog } = this.context;
    const link: Link = new Link(id, isNode, route, replica, catalog, () => {
      if (isNode && link.status.state === "live") {
        this.each((other) => other.noteRoute()); // the node can introduce browsers now
      }
      this.onStatus();
    });
    this.links.set(id, link);
    void link.run();
  }

  private allow(network: Network, named: string[]): void {
    const ids = named.filter((id) => id !== this.context.id && !this.context.nodes.has(id));
    network.allow(ids);
    for (const [id, link] of this.links) {
      if (link.isNode) {
        link.wake();
      } else if (!ids.includes(id)) {
        link.stop();
        this.links.delete(id);
      }
    }
    for (const id of ids.filter((it) => !this.links.has(it))) {
      this.add(id, false, network.routeToBrowser(id));
    }
    this.onStatus();
  }
}
