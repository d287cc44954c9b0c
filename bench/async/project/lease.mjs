const LEASE_MS = 1000
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

/** Returns a function that grants a lease with a new number, or 0 while the last one is running. */
export function createGranter() {
  let expiresAtMs = 0
  let lastNumber = 0
  return () => {
    if (performance.now() < expiresAtMs) return 0
    expiresAtMs = performance.now() + LEASE_MS
    return ++lastNumber
  }
}

/** A worker that counts its lease from the reply goes on after a pause has used up the lease. */
export async function work(url, countsFromReply, step) {
  for (;;) {
    const askedAtMs = performance.now()
    const number = await fetch(url, { signal: AbortSignal.timeout(30_000) })
      .then((response) => response.json())
      .catch(() => 0)
    const expiresAtMs = (countsFromReply ? performance.now() : askedAtMs) + LEASE_MS
    if (number > 0 && performance.now() < expiresAtMs) step(number)
    await sleep(400)
  }
}
