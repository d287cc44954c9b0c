/** Decides which ring `status` and `remove` act on, when `--address` may name another one than the directory has. */
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { REQUEST_TIMEOUT_MS } from '../cluster/http-request.ts'
import type { Layout } from '../cluster/layout.ts'
import { knownClusterOf } from '../cluster/other-cluster.ts'
import { readPublished } from '../compose/published.ts'
import { nodesHere } from './node-files.ts'
import { membersAt, operatorFetch } from './ring-nodes.ts'
import type { OpenSystem } from './system.ts'

export interface RingTarget {
  /** Whether the directory has the ring's configuration. If not, its names mean nothing there and its files stay as they are. */
  readonly isOfDirectory: boolean
  readonly keyFile: string
}

interface Wish {
  readonly layout: Layout
  /** Whether the user named the directory. */
  readonly hasDirectory: boolean
  readonly keyFile?: string | undefined
  readonly timeout?: number | undefined
}

/** The URLs at which this host reaches the nodes of a directory. */
export function urlsOf(layout: Layout, system: OpenSystem): readonly string[] {
  const published = readPublished(layout)?.map((address) => nodeUrl(address, system.scheme))
  return published ?? nodesHere(layout, system).map(({ url }) => url)
}

/** @param contact the URL of `--address` */
export async function findTarget(system: OpenSystem, contact: string | undefined, wish: Wish): Promise<RingTarget> {
  const { layout, hasDirectory, keyFile = layout.keyFile } = wish
  if (contact === undefined) return { isOfDirectory: true, keyFile }
  const isListed = urlsOf(layout, system).includes(contact)
  const needsKey = system.access !== undefined && wish.keyFile === undefined
  // A named directory is binding: its cluster id is checked with each request.
  const isOfDirectory = hasDirectory
    ? isListed || knownClusterOf(layout) !== undefined
    : isListed && !(await isOtherCluster(system, contact, wish))
  if (needsKey && !(isListed && isOfDirectory))
    throw new UsageError(
      'no-key',
      `${contact} is not a node in ${layout.directory}. Pass its cluster's access.key with --key.`,
    )
  return { isOfDirectory, keyFile }
}

/** Clusters that run at different times often have the same ports. */
async function isOtherCluster(system: OpenSystem, url: string, { layout, timeout }: Wish): Promise<boolean> {
  const cluster = knownClusterOf(layout)
  const timeoutMs = Math.ceil(Math.min(REQUEST_TIMEOUT_MS, (timeout ?? Infinity) / 2))
  await membersAt(operatorFetch(system, layout.keyFile, cluster), url, timeoutMs)
  return cluster?.foreign.has(url) === true
}

/** Returns a `fetch` that reaches the nodes of a ring by their own URLs, whose host names only containers can resolve. */
export function throughPublishedPorts(layout: Layout, system: OpenSystem, fetchFrom: Fetch): Fetch {
  const published = readPublished(layout)
  if (published === undefined) return fetchFrom
  const urls = nodesHere(layout, system).map(({ url }) => url)
  return (url, options) => {
    const { origin } = new URL(url)
    const address = published[urls.indexOf(origin)]
    return fetchFrom(address === undefined ? url : url.replace(origin, nodeUrl(address, system.scheme)), options)
  }
}
