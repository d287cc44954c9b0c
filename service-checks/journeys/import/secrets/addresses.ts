/** E-mail addresses are no credentials, but those in rows from before a recording may be of real people. */

const ADDRESS = /(?<![\w.%+-])[\w.%+-]{1,64}@(?:[a-z\d-]{1,63}\.){1,8}[a-z]{2,24}(?![\w-])/gi
/** Nobody has an address in these domains (RFC 2606). */
const RESERVED_DOMAIN = /[@.](?:example\.(?:com|net|org)|test|example|invalid|localhost)$/i

export function addressesIn(text: string): string[] {
  const addresses = text.includes('@') ? (text.match(ADDRESS) ?? []) : []
  return addresses.filter((address) => !RESERVED_DOMAIN.test(address))
}
