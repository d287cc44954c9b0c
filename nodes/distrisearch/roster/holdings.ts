import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { Service } from '../control/registry.ts'
import type { Holding, ServiceRecord, ShownNode } from '../messages/requests.ts'
import type { SearchNode } from '../state/search-node.ts'
import { statusOf } from './status.ts'

/** The number of id digits that distinguish nodes on one host. */
const ID_DIGITS = 8

/** The node's name: the configured one, or else one that lasts as long as its disk. */
export function ownName({ state, ctx, options }: SearchNode): string {
  if (options.name !== undefined) return options.name
  const { id } = state.storage.identity
  return options.computer === undefined ? ctx.self : `${options.computer}-${id.slice(0, ID_DIGITS)}`
}

export function ownHolding(node: SearchNode): Holding {
  const { files, catalog } = node.state
  return { name: ownName(node), isWorker: node.options.isWorker, files: files.size, bytes: catalog.bytes }
}

/** Records a member's storage use on the coordinator, for the next roster. */
export function onHolding({ state }: SearchNode, from: NodeId, holding: Holding): void {
  const { roster, storage } = state
  const holdings = new Map(roster.holdings).set(from, holding)
  const members = new Set(Array.from(storage.history.members.values(), ({ uri }) => uri))
  for (const url of holdings.keys()) if (!members.has(url)) holdings.delete(url)
  roster.holdings = holdings
}

/** A coordinator is no longer shown after missing this many roster broadcasts. */
const SILENT_TURNS = 5

export function hearsCoordinator({ state, ctx, options }: SearchNode): boolean {
  const { coordinator } = state.roster
  return coordinator !== null && ctx.now - coordinator.heardMs < SILENT_TURNS * options.rosterEveryMs
}

/** All members of the ring, in the order of their names. */
export function shownNodes(node: SearchNode): readonly ShownNode[] {
  const { state, ctx } = node
  const { roster, storage } = state
  const { coordinator } = roster
  const isHeard = hearsCoordinator(node)
  const nodes = Array.from(storage.history.members.values(), ({ uri: url }): ShownNode => {
    const isSelf = url === ctx.self
    const holding = isSelf
      ? ownHolding(node)
      : (roster.holdings.get(url) ?? { name: nodeNameAt(node, url), isWorker: false, files: 0, bytes: 0 })
    const status = (isHeard ? roster.services.get(url)?.status : undefined) ?? statusOf(node, url) ?? 'HEALTHY'
    const service = roster.services.get(url)
    const record = service === undefined ? null : recordOf(service, roster.clockMs)
    return { ...holding, url, status, isCoordinator: isHeard && coordinator?.node === url, isSelf, record }
  })
  return nodes.sort((one, other) => (one.name < other.name ? -1 : 1))
}

function recordOf({ status, sinceMs, upMs, downMs, failures }: Service, clockMs: Millis): ServiceRecord {
  const lastsMs = Math.max(0, clockMs - sinceMs)
  return status === 'DOWN' ? { upMs, downMs: downMs + lastsMs, failures } : { upMs: upMs + lastsMs, downMs, failures }
}

/** Returns a member's node name, or its URL until that is known. */
export function nodeNameAt(node: SearchNode, url: NodeId): string {
  if (url === node.ctx.self) return ownName(node)
  return node.state.roster.holdings.get(url)?.name ?? url
}
