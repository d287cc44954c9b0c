/** Finds the roles and services that store data, from a run without faults. */
import { NODE_STORAGE_PATH } from '../../sim/events/trace.ts'
import { TAB_STEPS } from '../../sim/faults/tab-faults.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { World } from '../../sim/world.ts'
import type { RunState } from '../run/process.ts'
import type { NamedKind } from '../steps/kind-names.ts'

/** Who keeps data that is meant to outlive a process. Each list has names of roles and services. */
export interface Storing {
  readonly onDisk: readonly string[]
  readonly inDatabase: readonly string[]
  readonly inBrowser: readonly string[]
}

const BROWSER_WRITES: ReadonlySet<string | undefined> = new Set([TAB_STEPS.write, TAB_STEPS.firstWrite])
/** Nobody expects these files to survive. */
const TEMPORARY_FOLDER = '/tmp/'

export function findStoring({ processes }: RunState, world: World, kinds: readonly NamedKind[]): Storing {
  const aims = kinds.map(({ aim }) => aim)
  const servers = world.nodes.filter(({ spec }) => spec.browser === undefined)
  // A read counts too, because some code writes only after a fault, as an outbox does.
  const usesDisk = (node: SimulatedNode): boolean => processes.get(node.id)?.hasUsedStorage === true || hasFiles(node)
  const databases = listRoles(servers.filter(({ machine }) => machine?.database !== undefined))
  return {
    onDisk: listRoles(servers.filter(usesDisk)),
    inDatabase: listRoles(aims.filter(({ type, peerRole }) => type === 'connect' && databases.includes(peerRole!))),
    inBrowser: listRoles(aims.filter(({ type, name }) => type === 'browser' && BROWSER_WRITES.has(name))),
  }
}

function hasFiles({ disk }: SimulatedNode): boolean {
  return disk.paths.some((path) => path !== NODE_STORAGE_PATH && !path.startsWith(TEMPORARY_FOLDER))
}

function listRoles(items: readonly { readonly role: string }[]): readonly string[] {
  return [...new Set(items.map(({ role }) => role))]
}
