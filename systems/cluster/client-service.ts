/** Decides who may use a client's HTTP API, and over which transport. */
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { replaceDurably } from '../../runtime/disk/durable.ts'
import type { PeerService } from '../../runtime/host/services.ts'
import { HttpEdge, type HttpEdgeOptions } from '../../runtime/http/http-edge.ts'
import { silentLog } from '../../runtime/log/log.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import { authorityOf } from '../../runtime/tls/authority.ts'
import { keyIn } from '../../runtime/tls/key-file.ts'
import { nodeTransport } from '../../runtime/tls/node-transport.ts'
import type { Address } from '../../sim/machine/machine.ts'
import { admitHolderOf, apiTokenFileOf, apiTokenOf } from './api-token.ts'
import { servedAt } from './served-at.ts'
import type { Layout } from './layout.ts'
import type { StreamTransport } from '../../runtime/net/streams/stream-transport.ts'

export interface ClientServiceOptions {
  readonly layout: Layout
  readonly listen: Address
  readonly allowedHosts: readonly string[]
  readonly isInsecure: boolean
  /** Whether the address is a container's, which other hosts do not reach: its port is published on loopback. */
  readonly isInContainer: boolean
}

export interface ClientService {
  readonly service: PeerService & Pick<HttpEdge, 'address'>
  readonly scheme: 'http' | 'https'
  /** The files that a client needs. */
  readonly tokenFile?: string
  readonly authorityFile?: string
}

export function authorityFileOf({ configuration }: Layout): string {
  return join(configuration, 'authority.pem')
}

export function clientService(edge: HttpEdgeOptions, options: ClientServiceOptions): ClientService {
  const { layout, listen, allowedHosts, isInsecure, isInContainer } = options
  const named = { ...edge, names: [listen.host, ...allowedHosts] }
  if (isLoopback(listen) || isInsecure) {
    return { service: new HttpEdge({ ...named, listen, insecure: isInsecure }), scheme: 'http' }
  }
  const guarded = { ...named, admit: admitHolderOf(apiTokenOf(layout)) }
  const tokenFile = apiTokenFileOf(layout)
  if (isInContainer) return { service: new HttpEdge({ ...guarded, listen }), scheme: 'http', tokenFile }

  const { keyFile } = layout
  const authorityFile = authorityFileOf(layout)
  const addresses = Object.values(networkInterfaces()).flatMap((all) => all?.map(({ address }) => address) ?? [])
  const otherNames = [...named.names, ...addresses]
  const listenWithTls: StreamTransport['listen'] = async (...place) => {
    const { certificate } = await authorityOf(keyIn(keyFile))
    replaceDurably(authorityFile, certificate)
    return nodeTransport({ url: 'http', keyFile, otherNames, log: silentLog }).listenForClients(...place)
  }
  return {
    service: servedAt(listen, new HttpEdge(guarded), listenWithTls),
    scheme: 'https',
    tokenFile,
    authorityFile,
  }
}
