import { context } from "esbuild";

/** Bundles the example for a node, and serves it on the loopback address. */
export async function serveExample(nodeUrl: string, port: number) {
  const bundler = await context({
    entryPoints: ["app.ts", "worker.js", "style.css", "index.html"].map((it) => `example/${it}`),
    loader: { ".html": "copy" },
    define: { NODE_URL: JSON.stringify(nodeUrl) },
    bundle: true,
    format: "esm",
    outdir: "target/site",
  });
  await bundler.serve({ host: "127.0.0.1", port, servedir: "target/site" });
  return { url: `http://127.0.0.1:${port}/`, close: () => bundler.dispose() };
}
