/** Characters that need no escaping in an extended value (RFC 8187, section 3.2.1). */
const PLAIN = /^[A-Za-z0-9!#$&+.^_`|~-]$/

/** Builds a `Content-Disposition` header with the file name in UTF-8 and an ASCII fallback (RFC 6266, appendix D). */
export function attachment(path: string): string {
  const name = path.slice(path.lastIndexOf('/') + 1)
  const plain = name.replaceAll(/[^\x20-\x7e]|["\\%]/gu, '_')
  return `attachment; filename="${plain}"; filename*=UTF-8''${percentEncoded(name)}`
}

function percentEncoded(text: string): string {
  return Array.from(Buffer.from(text), (byte) => {
    const character = String.fromCharCode(byte)
    return PLAIN.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`
  }).join('')
}
