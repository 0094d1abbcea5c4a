import { context } from "esbuild";

/**
 * Bundles the example for a node, and serves it on the loopback address.
 *
 * @param nodeUrl the URL of the HTTP API for a client, or the WebSocket multiaddr for a peer
 */
export async function serveExample(nodeUrl: string, port: number) {
  const program = nodeUrl.startsWith("/") ? "peer" : "app";
  const outdir = `target/site/${program}`;
  const others = ["worker.js", "style.css", "index.html"].map((it) => ({
    in: `example/${it}`,
    out: it.replace(/\..*/, ""),
  }));
  const bundler = await context({
    entryPoints: [{ in: `example/${program}.ts`, out: "app" }, ...others],
    loader: { ".html": "copy" },
    define: { NODE_URL: JSON.stringify(nodeUrl) },
    bundle: true,
    format: "esm",
    outdir,
  });
  await bundler.serve({ host: "127.0.0.1", port, servedir: outdir });
  return { url: `http://127.0.0.1:${port}/`, close: () => bundler.dispose() };
}
