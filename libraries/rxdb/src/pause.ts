/** The time after which a computation lets the page handle its events. */
const SLICE_MS = 30;

let sliceEnd = 0;

/** Lets the page run if a computation has taken long. Timers would be throttled in a hidden tab. */
export async function breathe(): Promise<void> {
  if (performance.now() > sliceEnd) {
    const { port1, port2 } = new MessageChannel();
    await new Promise((resolve) => {
      port1.onmessage = resolve;
      port2.postMessage(0);
    });
    port1.close();
    sliceEnd = performance.now() + SLICE_MS;
  }
}

/** Waits for a time, or until the signal is aborted. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal.aborted ? 0 : ms);
    signal.addEventListener("abort", end);
  });
}
