import { readLabel } from '../../runtime/host/data/cluster-files.ts'
import { CLUSTER_HEADER, KnownCluster } from '../../runtime/net/known-cluster.ts'
import type { Fetch } from '../../runtime/tls/node-fetch.ts'
import type { Layout } from './layout.ts'
import { printable } from './printable.ts'
import type { Shown } from './system/shown.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** The cluster of a deployment directory. Undefined if it has no id, so that its clients accept any cluster. */
export function knownClusterOf({ idFile }: Layout): KnownCluster | undefined {
  const label = readLabel(idFile)
  return label && new KnownCluster(label.id)
}

/** Whether another key has signed a node's certificate. One that has only expired says nothing about its cluster. */
function hasOtherIssuer(error: unknown): boolean {
  const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException
  return /SIGNATURE|ISSUER|SELF_SIGNED/.test(code)
}

/** Returns a `fetch` that nodes of other clusters refuse. Such a request rejects, as if the node were down. */
export function checkedFetch(fetchFrom: Fetch, cluster: KnownCluster | undefined, keyFile?: string): Fetch {
  if (cluster === undefined) return fetchFrom
  return async (url, options) => {
    const { origin, protocol } = new URL(url)
    if (protocol === 'data:') return fetchFrom(url, options)
    const headers = { ...(options?.headers as Record<string, string> | undefined), [CLUSTER_HEADER]: cluster.label.id }
    const response = await fetchFrom(url, { ...options, headers }).catch((error: unknown) => {
      if (hasOtherIssuer(error) && keyFile !== undefined && pathExists(keyFile)) cluster.admitsId(origin, null)
      throw error
    })
    if (cluster.admitsId(origin, response.headers.get(CLUSTER_HEADER) ?? undefined)) return response
    await response.body?.cancel()
    throw new Error('it belongs to another cluster')
  }
}

/** One line per refused node, and what to do about them. */
export function describeForeign({ label, foreign }: KnownCluster): string {
  const nodes = [...foreign.keys()].sort().map((node) => {
    const id = foreign.get(node)!
    return printable(`${node} belongs to another cluster (${id ?? 'it has another key'}).`)
  })
  const advice =
    'Check --directory and its addresses. To use several hosts, set up or restore once and copy the result to each.'
  return [...nodes, `This directory belongs to cluster ${label.id}. ${advice}`].join('\n')
}

/** Adds the refused nodes to a result. They make `status` fail, but not a request that the right cluster served. */
export function withForeign(shown: Shown, cluster: KnownCluster | undefined, isStatus = false): Shown {
  if (cluster === undefined || cluster.foreign.size === 0) return shown
  const document = { ...shown.document, cluster: cluster.label.id, otherClusters: Object.fromEntries(cluster.foreign) }
  const explanation = describeForeign(cluster)
  if (!cluster.hasAdmitted)
    return { outcome: 'failed', text: `not done: ${explanation}`, document: { ...document, reason: explanation } }
  if (shown.outcome === 'yes' && !isStatus) return { ...shown, document, warning: explanation }
  const outcome = shown.outcome === 'yes' ? 'no' : shown.outcome
  return { ...shown, outcome, text: `${shown.text}\n${explanation}`, document }
}

/** Resolves to a failure if all these nodes belong to another cluster, so that a client need not wait for its timeout. */
export async function refusalOf(cluster: KnownCluster | undefined, nodes: readonly string[]): Promise<Shown> {
  await (cluster?.refusesAll(nodes) ?? new Promise(() => undefined))
  return withForeign({ outcome: 'failed', text: '', document: {} }, cluster)
}
