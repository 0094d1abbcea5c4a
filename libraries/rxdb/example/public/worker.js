// Keeps the application's files, so that the page can be reloaded without a network.
const cache = () => caches.open("tasks");
const isOwn = (url) =>
  [new URL("./", location).href, new URL("assets/", location).href].includes(
    url.replace(/(?<=\/assets\/).*/, ""),
  );

async function refresh() {
  const page = await (await fetch("./")).text();
  await (await cache()).addAll(["./", ...(page.match(/assets\/[^"]+/g) ?? [])]);
}

self.addEventListener("install", (event) => event.waitUntil(refresh()));

self.addEventListener("fetch", (event) => {
  const { request } = event;
  if (isOwn(request.url)) {
    event.respondWith(fetch(request).catch(() => caches.match(request, { ignoreVary: true })));
  }
  if (request.mode === "navigate") {
    event.waitUntil(refresh().catch(() => {}));
  }
});
