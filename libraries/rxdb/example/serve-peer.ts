import { serveExample } from "./server.js";

const api = process.argv[2] ?? "http://127.0.0.1:9181";
const response = await fetch(`${api}/api/v0/p2p/info`).catch(() => undefined);
const { ID, Addrs = [] } = response?.ok ? await response.json() : {};
const address = (Addrs as string[]).find((it) => it.endsWith("/ws"));
if (address === undefined) {
  console.error(`Error: start a node at ${api} with --p2paddr /ip4/127.0.0.1/tcp/9172/ws`);
  process.exit(1);
}
const { url } = await serveExample(`${address}/p2p/${ID}`, Number(process.argv[3] ?? 5174));
console.log(`Open ${url}`);
