/** The eight groups of an IPv6 address, in hexadecimal without leading zeros. */
export function ipv6Groups(address: string): readonly string[] {
  // The URL parser normalizes the address, with `::` for the longest run of zeros.
  const [front = '', back] = new URL(`https://[${address.split('%')[0]!}]`).hostname.slice(1, -1).split('::')
  const [before, after] = [front, back ?? ''].map((groups) => (groups === '' ? [] : groups.split(':')))
  const zeros = Array.from({ length: 8 - before!.length - after!.length }, () => '0')
  return [...before!, ...zeros, ...after!]
}
