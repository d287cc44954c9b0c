/** The settings of a startup message, from the bytes after its length. */
export function startupParameters(body: Uint8Array): ReadonlyMap<string, string> {
  const pairs = Buffer.from(body.subarray(4))
    .toString()
    .matchAll(/([^\0]+)\0([^\0]*)\0/gy)
  return new Map(Array.from(pairs, ([, name, value]) => [name!.toLowerCase(), value!]))
}
