import { circuitRelayTransport } from "@libp2p/circuit-relay-v2";
import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import { identify } from "@libp2p/identify";
import type { Connection, PeerId, Stream } from "@libp2p/interface";
import { noise } from "@libp2p/noise";
import { peerIdFromString } from "@libp2p/peer-id";
import { webRTC } from "@libp2p/webrtc";
import { webSockets } from "@libp2p/websockets";
import { yamux } from "@libp2p/yamux";
import { type Multiaddr, multiaddr } from "@multiformats/multiaddr";
import { createLibp2p } from "libp2p";
import { messageOf, UnsupportedError } from "./errors.js";
import type { Route } from "./link.js";
import { BLOCK_PARTS, FLEET, HEAD_EXCHANGE, PULL, SUB_DAG } from "./messages.js";
import type { Server } from "./server.js";
import { watched } from "./stream.js";

const DIAL_MS = 20_000;
const HOP = "/libp2p/circuit/relay/0.2.0/hop";
const BROWSERS_MAX = 64;

/** A node requests up to 64 parts of blocks at a time. */
const STREAMS_MAX = 128;

/** The part of js-libp2p's relay transport that reserves a slot at a named relay. */
interface Reservations {
  reservationStore: { addRelay(relay: PeerId, type: "configured"): Promise<unknown> };
}

/** Returns the addresses of each node by its peer ID. Throws for an address that cannot be used. */
export function parseNodes(addresses: string[]): Map<string, Multiaddr[]> {
  const nodes = new Map<string, Multiaddr[]>();
  for (const text of Array.isArray(addresses) ? addresses : []) {
    const id = /^\/.+\/wss?(?:\/http-path\/[^/]+)?\/p2p\/(\w+)$/.exec(text)?.[1];
    if (id === undefined) {
      throw new Error(`${text}: a node needs a WebSocket address that ends with /p2p/ and its ID`);
    }
    const canonical = peerIdFromString(id).toString();
    nodes.set(canonical, [...(nodes.get(canonical) ?? []), multiaddr(text)]);
  }
  if (nodes.size === 0) {
    throw new Error("nodes must have the address of at least one node");
  }
  return nodes;
}

/** Returns the valid peer IDs among the allowed browsers, and the fault of the others. */
export function parseBrowsers(texts: string[]): { ids: string[]; error?: string } {
  const isId = (text: string) => /^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$/.test(text);
  const ids = [...new Set(texts.filter(isId))];
  const invalid = texts.find((text) => !isId(text));
  if (ids.length > BROWSERS_MAX) {
    return { ids: ids.slice(0, BROWSERS_MAX), error: `only ${BROWSERS_MAX} browsers are allowed` };
  }
  return {
    ids,
    error: invalid === undefined ? undefined : `"${invalid}" is not a browser's peer ID`,
  };
}

/** js-libp2p takes a relayed connection for direct if the relay's address has a path. */
function isDirect({ direct, limits }: Connection): boolean {
  return direct && limits === undefined;
}

function withoutPath(address: Multiaddr): Multiaddr {
  return multiaddr(`${address}`.replace(/\/http-path\/[^/]+/, ""));
}

/** The transport of js-libp2p does not accept an address with `http-path`, and drops its last slash. */
function webSocketsBelowPaths(components: Parameters<ReturnType<typeof webSockets>>[0]) {
  const transport = webSockets()(components);
  const [accepted, dial] = [transport.dialFilter.bind(transport), transport.dial.bind(transport)];
  transport.dialFilter = (all) => all.filter((it) => accepted([withoutPath(it)]).length > 0);
  transport.dial = (address, options) =>
    dial(multiaddr(`${address}`.replace(/%2F(?=\/p2p\/)/i, "%2F%2F")), options);
  return transport;
}

/** The connections of the one tab that talks to peers. It admits only allowed peers. */
export class Network {
  private browsers = new Set<string>();
  private relay: Reservations | undefined;
  private libp2p!: Awaited<ReturnType<Network["create"]>>;

  private constructor(private readonly nodes: Map<string, Multiaddr[]>) {}

  /** @param onConnection runs for each new connection on which peers can sync */
  static async start(
    peerKey: Uint8Array,
    nodes: Map<string, Multiaddr[]>,
    iceServers: RTCIceServer[],
    server: Server,
    onConnection: () => void,
  ): Promise<Network> {
    const network = new Network(nodes);
    const libp2p = await network.create(peerKey, iceServers);
    network.libp2p = libp2p;
    const serve = (protocol: string, respond: (stream: Stream) => Promise<void>) =>
      libp2p.handle(
        protocol,
        (stream, connection) =>
          respond(watched(stream, connection)).catch((error) => stream.abort(error)),
        {
          maxInboundStreams: STREAMS_MAX,
        },
      );
    await serve(PULL, (stream) => server.pull(stream));
    await serve(BLOCK_PARTS, (stream) => server.part(stream));
    await serve(SUB_DAG, (stream) => server.blocks(stream));
    libp2p.addEventListener("connection:open", ({ detail }) => {
      if (isDirect(detail) && detail.direction === "inbound") {
        onConnection();
      }
    });
    return network;
  }

  private create(peerKey: Uint8Array, iceServers: RTCIceServer[]) {
    const isDenied = (peer: PeerId) => !this.nodes.has(`${peer}`) && !this.browsers.has(`${peer}`);
    const relayFactory = circuitRelayTransport({
      // The search for relays would disturb the reservations at the named nodes.
      discoveryFilter: { has: () => true, add() {}, remove() {} },
    });
    return createLibp2p({
      privateKey: privateKeyFromRaw(peerKey),
      transports: [
        webSocketsBelowPaths,
        webRTC({ rtcConfiguration: () => ({ iceServers }) }),
        (components: Parameters<typeof relayFactory>[0]) => {
          const transport = relayFactory(components);
          this.relay = transport as unknown as Reservations;
          return transport;
        },
      ],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
      // On a slow link, a ping waits behind a large value. The streams detect a silent peer instead.
      connectionMonitor: { abortConnectionOnPingFailure: false },
      connectionGater: {
        denyDialMultiaddr: () => false, // the application has named the address
        denyDialPeer: isDenied,
        denyInboundRelayedConnection: (_, peer) => isDenied(peer),
        denyInboundUpgradedConnection: isDenied,
        denyOutboundUpgradedConnection: isDenied,
      },
      services: { identify: identify({ runOnConnectionOpen: false }) },
    });
  }

  async stop(): Promise<void> {
    await this.libp2p.stop();
  }

  /** Replaces the allowed browsers, and disconnects the others. */
  allow(ids: string[]): void {
    this.browsers = new Set(ids);
    for (const connection of this.libp2p.getConnections()) {
      const id = connection.remotePeer.toString();
      if (!this.nodes.has(id) && !this.browsers.has(id)) {
        connection.abort(new Error("the browser is no longer allowed"));
      }
    }
  }

  private open(id: string): Connection | undefined {
    const connections = this.libp2p.getConnections(peerIdFromString(id));
    return connections.find((it) => isDirect(it) && it.status === "open");
  }

  private dial(addresses: Multiaddr[], stopped: AbortSignal): Promise<Connection> {
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(DIAL_MS)]);
    return this.libp2p.dial(addresses, { signal }).catch((error) => {
      const address = `${addresses[0]}`;
      throw new Error(
        /identity key/.test(messageOf(error))
          ? `${address}: the node has another peer ID`
          : `${address} is unreachable`,
      );
    });
  }

  routeToNode(id: string): Route {
    const identified = new WeakMap<Connection, string[]>();
    return {
      connect: async (signal) => this.open(id) ?? this.dial(this.nodes.get(id) ?? [], signal),
      prepare: async (connection) => {
        const protocols = identified.get(connection) ?? (await this.protocolsOf(connection));
        identified.set(connection, protocols);

        if (!protocols.includes(HEAD_EXCHANGE)) {
          throw new UnsupportedError("Go nodes, and Java nodes before 0.2", id);
        }
        return this.reserve(connection, protocols.includes(HOP));
      },
    };
  }

  private async protocolsOf(connection: Connection): Promise<string[]> {
    const options = { signal: AbortSignal.timeout(DIAL_MS) };
    // A member of a fleet serves only its hello to a stranger, and not even identify.
    const hello = await connection.newStream(FLEET, options).catch(() => undefined);
    if (hello !== undefined) {
      const error = new UnsupportedError("fleets", connection.remotePeer.toString());
      connection.abort(error);
      throw error;
    }
    return (await this.libp2p.services.identify.identify(connection, options)).protocols;
  }

  /** Lets other browsers reach this browser through a node. Returns why they cannot. */
  private async reserve({ remotePeer }: Connection, isRelay: boolean) {
    if (this.browsers.size === 0) {
      return undefined;
    }
    if (!isRelay) {
      return "the node cannot introduce browsers: start it with --relay-service";
    }
    return this.relay?.reservationStore.addRelay(remotePeer, "configured").then(
      () => undefined,
      () => "the node does not introduce this browser: its relay may be full",
    );
  }

  routeToBrowser(id: string): Route {
    return {
      connect: async (signal) => {
        const relays = [...this.nodes.keys()].flatMap((node) => this.open(node)?.remoteAddr ?? []);
        if (this.open(id) === undefined && relays.length === 0) {
          throw new Error("no node is connected that could introduce the browser");
        }
        const addresses = relays.map((it) =>
          withoutPath(it).encapsulate(`/p2p-circuit/webrtc/p2p/${id}`),
        );
        if (this.open(id) === undefined) {
          // The dial can fail because the other browser has dialled first.
          await this.dial(addresses, signal).catch(() => {});
        }
        return (
          this.open(id) ??
          Promise.reject(new Error("the browser is not online, or cannot be reached"))
        );
      },
      prepare: async () => undefined,
    };
  }
}
