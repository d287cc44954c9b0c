export const SSL_REQUEST: Buffer = Buffer.from('0000000804d2162f', 'hex')
export const SSL_REFUSAL: Buffer = Buffer.from('N')

/** The settings of a startup message, from the bytes after its length. */
export function startupParameters(body: Uint8Array): ReadonlyMap<string, string> {
  const pairs = Buffer.from(body.subarray(4))
    .toString()
    .matchAll(/([^\0]+)\0([^\0]*)\0/gy)
  return new Map(Array.from(pairs, ([, name, value]) => [name!.toLowerCase(), value!]))
}
