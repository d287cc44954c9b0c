/** A server without a certificate gets no TLS handshake, so it must tell from the request whether the client has asked for it. */

const HTTPS_PORT = 443

/** On a port other than 443, only a page shows its scheme: in the `origin` or `referer` of requests to its own host. */
export function schemeOf(port: number, readHeader: (name: string) => unknown): 'https' | 'http' {
  const page = `${String(readHeader('origin') ?? readHeader('referer'))}/`
  return port === HTTPS_PORT || page.startsWith(`https://${String(readHeader('host'))}/`) ? 'https' : 'http'
}
