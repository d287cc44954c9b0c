/** Changes the members in the files of a ring's Compose project. The next `docker compose up` carries the change out. */
import { formatAddress } from '../../runtime/net/addresses/address-text.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Layout } from '../cluster/layout.ts'
import { nodesHere, removeNode, writeNodeFile } from './node-files.ts'
import type { Addresses } from '../cluster/system/options.ts'
import { isFree } from '../cluster/setup/plan-addresses.ts'
import type { OpenSystem } from './system.ts'
import { ringPlan, publishesEveryNode } from './compose-plan.ts'
import { containerAddresses } from '../compose/nodes.ts'
import { readGrafanaAddress, readPublishedNodes, readRemovedNodes } from '../compose/existing-project.ts'
import { writeComposeFile } from '../compose/project.ts'
import { composeFileOf, runsInContainers } from '../compose/published.ts'

/** A node's name is `n` and a number, which cannot collide with the name of another service or volume. */
const NUMBERED_NAME = /^n([1-9]\d{0,5})$/

export interface NewMember {
  readonly node: NodeId
  /** Where the host reaches it. */
  readonly published: Address
}

export function isPublishedRing(layout: Layout, system: OpenSystem): boolean {
  return publishesEveryNode(system) && runsInContainers(layout)
}

/**
 * The members for a repeated setup, if the planned ones would drop a member or bring a removed one back. Undefined if the
 * plan can be used.
 */
export function findMembersToKeep(layout: Layout, system: OpenSystem, planned: Addresses): Addresses | undefined {
  if (!isPublishedRing(layout, system)) return undefined
  const members = readPublishedNodes(layout)
  const dropsMember = Object.keys(members).some((node) => !Object.hasOwn(planned, node))
  const revivesNode = readRemovedNodes(layout).some((node) => Object.hasOwn(planned, node))
  return dropsMember || revivesNode ? members : undefined
}

/** Chooses what the user has left open about a new member, and checks the rest. It changes nothing. */
export async function planMember(
  layout: Layout,
  name: NodeId | undefined,
  address: Address | undefined,
): Promise<NewMember> {
  const members = readPublishedNodes(layout)
  const usedNames = [...Object.keys(members), ...readRemovedNodes(layout)]
  const numbers = usedNames.map((used) => Number(NUMBERED_NAME.exec(used)?.[1] ?? 0))
  const nextName = `n${Math.max(0, ...numbers) + 1}`
  const node = name ?? nextName
  if (!NUMBERED_NAME.test(node) || usedNames.includes(node))
    throw new UsageError('bad-name', `A new container needs an unused name such as ${nextName}, not ${node}.`)

  const taken = [...Object.values(members), readGrafanaAddress(layout) ?? []].flat()
  if (address === undefined) return { node, published: await findFreeAddressAfter(taken) }
  if (!isLoopback(address) || taken.some(({ port }) => port === address.port))
    throw new UsageError(
      'bad-address',
      `--address ${formatAddress(address)}: a container is published on loopback, at a port that no other service has.`,
    )
  return { node, published: address }
}

async function findFreeAddressAfter(taken: readonly Address[]): Promise<Address> {
  const host = '127.0.0.1'
  let port = Math.max(0, ...taken.map((address) => address.port)) + 1
  while (!(await isFree(host, port))) port++
  return { host, port }
}

/** Rewrites the configuration and the Compose file. The image stays, so that the change is not also an upgrade. */
export function changeMembers(
  layout: Layout,
  system: OpenSystem,
  { added, removed }: { readonly added?: NewMember | undefined; readonly removed?: NodeId | undefined },
): void {
  const before = nodesHere(layout, system)
  const published = { ...readPublishedNodes(layout), ...(added && { [added.node]: added.published }) }
  const removedNodes = [...readRemovedNodes(layout), ...(removed === undefined ? [] : [removed])]
  const grafana = readGrafanaAddress(layout)

  const missing = before.find(({ node }) => !Object.hasOwn(published, node))
  if (missing !== undefined)
    throw new UsageError(
      'bad-configuration',
      `${composeFileOf(layout)} does not publish ${missing.node}. Repeat its petrel setup with --force.`,
    )

  const gone = before.find(({ node }) => node === removed)
  if (gone !== undefined) removeNode(layout, before, gone)
  if (added !== undefined) {
    const inside = containerAddresses(published)[added.node]!
    writeNodeFile(layout, { ...before[0]!, node: added.node, listen: [inside], url: nodeUrl(inside, system.scheme) })
  }
  const nodes = nodesHere(layout, system)
  const urls = nodes.map(({ url }) => url)
  for (const [index, file] of nodes.entries()) {
    // After `down --volumes` the first node has to create a ring again, which only a node without other seeds does.
    const seeds = index === 0 ? [file.url] : urls.filter((url) => url !== file.url).slice(0, 2)
    writeNodeFile(layout, { ...file, seeds })
  }
  const onHost = Object.fromEntries(nodes.map(({ node }) => [node, published[node]!]))
  writeComposeFile(layout, { ...ringPlan(system, onHost, []), removedNodes }, grafana)
}
