declare global {
  interface ImportMeta {
    env: Record<string, string | undefined>;
  }
}

/** The node's HTTP API. By default, it is below the site of the application. */
export const NODE_URL = import.meta.env.VITE_NODE ?? `${location.origin}/defra`;

/** The node's WebSocket address with its peer ID. It selects the peer mode. */
export const PEER_ADDRESS = import.meta.env.VITE_PEER;

/** The second version gives each task a priority. */
export const HAS_PRIORITIES = import.meta.env.VITE_VERSION === "2";
