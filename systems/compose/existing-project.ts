/** Reads the nodes and ports of a Compose file, so that rewriting the file keeps them. */
import { parseDocument } from 'yaml'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import { parseAddress } from '../../runtime/net/addresses/address-text.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Layout } from '../cluster/layout.ts'
import type { Addresses } from '../cluster/system/options.ts'
import { composeFileOf } from './published.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

interface Service {
  readonly scale?: number
  readonly command?: readonly unknown[]
  readonly ports?: readonly unknown[]
}

/** A damaged file has none, so that a repeated setup can replace it. */
function readServices(layout: Layout): Readonly<Record<string, Service | null>> {
  const file = composeFileOf(layout)
  if (!pathExists(file)) return {}
  const document = parseDocument(readText(file, MOST_CONFIGURATION_BYTES))
  return document.errors.length > 0 ? {} : (document.toJS()?.services ?? {})
}

export function readRemovedNodes(layout: Layout): readonly NodeId[] {
  return Object.entries(readServices(layout)).flatMap(([name, service]) => (service?.scale === 0 ? [name] : []))
}

/** The address on the host of each node that has one. */
export function readPublishedNodes(layout: Layout): Addresses {
  const entries = Object.entries(readServices(layout)).flatMap(([name, service]) => {
    const [, onHost] = /^(.+:\d+):\d+$/.exec(String(service?.ports?.[0])) ?? []
    return service?.command?.[0] === 'node' && onHost !== undefined ? [[name, parseAddress(onHost)] as const] : []
  })
  return Object.fromEntries(entries)
}

/** Undefined without monitoring. */
export function readGrafanaAddress(layout: Layout): Address | undefined {
  const [mapping] = readServices(layout)['grafana']?.ports ?? []
  const [, host, port] = /^(.+):\$\{GRAFANA_PORT:-(\d+)\}/.exec(String(mapping)) ?? []
  return host === undefined ? undefined : { host, port: Number(port) }
}
