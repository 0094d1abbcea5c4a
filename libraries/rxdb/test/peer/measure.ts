// Measures what the peer adds to a page, and its time for many documents beside a Java node's.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "esbuild";
import { PeerNode, world } from "./world.js";

const COUNT = Number(process.argv[2] ?? 10_000);

async function sizes(exports: string): Promise<number[]> {
  const contents = `export { createRxDatabase } from "rxdb";
    export { getRxStorageDexie } from "rxdb/plugins/storage-dexie"; ${exports}`;
  const stdin = { contents, resolveDir: "." };
  const { outputFiles } = await build({
    stdin,
    bundle: true,
    minify: true,
    format: "esm",
    write: false,
  });
  const script = outputFiles[0]?.contents as Uint8Array;
  return [gzipSync(script).length, brotliCompressSync(script).length];
}

async function seconds(action: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await action();
  return (performance.now() - start) / 1000;
}

function report(name: string, browser: number, java: number): void {
  const [ratio, ...times] = [browser / java, browser, java].map((it) => it.toFixed(1));
  console.log(`${name}: browser ${times[0]} s, Java node ${times[1]} s, ratio ${ratio}`);
}

const [plain, withPeer] = [await sizes(""), await sizes('export * from "defradb-rxdb/peer";')];
const [gzip, brotli] = withPeer.map((size, index) =>
  Math.round((size - (plain[index] ?? 0)) / 1000),
);
console.log(`the peer adds ${gzip} kB with gzip, and ${brotli} kB with Brotli`);

await world.open();
const { node } = world;
const other = await new PeerNode().open();
try {
  const [written, received] = [await world.addType(), await world.addType()];
  const writer = await world.join(written);
  await writer.goOffline();
  const browserWrite = await seconds(() => writer.run((app, count) => app.fill(count), COUNT));
  const javaWrite = await seconds(async () => {
    for (let from = 0; from < COUNT; from += 500) {
      const numbers = Array.from({ length: Math.min(500, COUNT - from) }, (_, it) => from + it);
      const inputs = numbers.map((it) => `{id: "item-${it}", title: "Title ${it}"}`);
      await node.query(`mutation { create_${received}(input: [${inputs}]) { id } }`);
    }
  });
  report(`writing ${COUNT} documents`, browserWrite, javaWrite);

  const browserSend = await seconds(() => writer.goOnline());
  assert.equal(await writer.digest(), await node.digest(written));
  await world.reset();

  const reader = await world.newTab(received);
  const browserReceive = await seconds(async () => (await reader.load()).sync());
  const digest = await node.digest(received);
  assert.equal(await reader.digest(), digest);
  await world.reset();
  const sdl = `type ${received} { id: String @key title: String votes: Int @crdt(type: pncounter) }`;
  await other.call("POST", "schema", sdl);
  const javaTransfer = await seconds(async () => {
    const Info = { ID: other.id, Addrs: [`/ip4/127.0.0.1/tcp/${other.tcpPort}`] };
    await node.call("POST", "p2p/replicators", { Info, Collections: [received] });
    while ((await other.digest(received)) !== digest) {
      await setTimeout(200);
    }
  });
  report("sending them to a node", browserSend, javaTransfer);
  report("receiving them from a node", browserReceive, javaTransfer);
} finally {
  await Promise.all([world.close(), other.close()]);
}
