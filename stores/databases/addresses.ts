import net from 'node:net'
import { unescape } from 'node:querystring'
import tls from 'node:tls'
import type { DatabaseAddress, StoreDefinition } from './definition.ts'

export function isLoopback(host: string): boolean {
  return host.startsWith('/') || /^(?:localhost|::1|(?:::ffff:)?127(?:\.\d{1,3}){3})$/i.test(host)
}

/** Undefined unless the URL names one server of this store. Its parameters cannot redirect the connection. */
export function addressOf(store: StoreDefinition, text: string): DatabaseAddress | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const scheme = url?.protocol.slice(0, -1) ?? ''
  if (url === undefined || !store.schemes.includes(scheme) || url.hostname === '') return undefined
  const asksForTls = [...url.searchParams].some(
    ([name, value]) => /^(?:ssl|tls|sslmode)$/.test(name) && /^(?:true|require|verify)/.test(value),
  )
  return {
    kind: store.kind,
    host: unescape(url.hostname).replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || store.port),
    database: unescape(url.pathname.slice(1)) || (store.defaultDatabase ?? ''),
    // PostgreSQL's clients also take the login from the parameters, and prefer those.
    user: url.searchParams.get('user') || unescape(url.username) || undefined,
    password: url.searchParams.get('password') || unescape(url.password) || undefined,
    authSource: url.searchParams.get('authSource') ?? undefined,
    usesTls: asksForTls || store.tlsSchemes?.includes(scheme) === true,
  }
}

/** For a protocol that does not negotiate TLS. */
export function socketTo({ host, port, usesTls }: Pick<DatabaseAddress, 'host' | 'port' | 'usesTls'>): net.Socket {
  const options = host.startsWith('/') ? { path: host } : { host, port }
  return (usesTls === true ? tls.connect(options) : net.connect(options)).setNoDelay()
}
