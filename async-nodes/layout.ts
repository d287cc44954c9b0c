import type { PlannedOperation, Settings } from '../explore/scenario/scenario.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import type { NodeId } from '../sim/machine/machine.ts'
import { type Definition, hasActions, type ResolvedRole } from './definition.ts'

export const NEWCOMER: NodeId = 'newcomer'
/** The newcomer's arrival is an operation, so that shrinking can remove it like any other. */
export const ARRIVAL = { action: 'join', isArrival: true } as const

/** An action in a plan. Its choices follow from its seed and the live object, so they stay valid during shrinking. */
export type PlannedAction = { readonly role: string; readonly action: string; readonly seed: number }

export interface Member {
  readonly id: NodeId
  readonly role: ResolvedRole
}

export function isArrival({ input }: { readonly input: unknown }): boolean {
  return (input as Partial<typeof ARRIVAL> | null)?.isArrival === true
}

/** The nodes that the roles have under given settings. Each node with actions is one of the scenario's clients. */
export class Layout {
  readonly defaultClients: number
  readonly newcomerRole: ResolvedRole | undefined
  private readonly definition: Definition
  /** The role whose count follows `--clients`. */
  private readonly scalable: ResolvedRole | undefined

  constructor(definition: Definition) {
    const acting = definition.roles.filter(hasActions)
    const counted = acting.filter(({ count }) => count !== undefined)
    this.definition = definition
    this.defaultClients = acting.reduce((sum, { count = 1 }) => sum + count, 0)
    this.scalable = counted.at(-1)
    this.newcomerRole =
      definition.newcomer === false ? undefined : counted.reverse().find(({ read }) => read !== undefined)
    this.refuseDuplicateNames()
  }

  listMembers({ clients, removedNodes = [] }: Pick<Settings, 'clients' | 'removedNodes'>): readonly Member[] {
    const extra = clients - this.defaultClients
    const members = this.definition.roles.flatMap((role): readonly Member[] => {
      if (role.count === undefined) return [{ id: role.name, role }]
      const length = Math.max(1, role.count + (role === this.scalable ? extra : 0))
      return Array.from({ length }, (_, index) => ({ id: `${role.name}${index + 1}`, role }))
    })
    return members.filter(({ id }) => !removedNodes.includes(id))
  }

  /** The nodes with actions, including those that shrinking has removed. */
  listClients({ clients }: Settings): readonly Member[] {
    return this.listMembers({ clients }).filter(({ role }) => hasActions(role))
  }

  indexOfClient(id: NodeId, settings: Settings): number {
    return Math.max(
      0,
      this.listClients(settings).findIndex((member) => member.id === id),
    )
  }

  /** Shrinking may remove a client or give an action to one of another role. A node of the right role then stands in. */
  assign(settings: Settings): (operation: PlannedOperation) => NodeId | undefined {
    const members = this.listMembers(settings)
    const clients = this.listClients(settings)
    return ({ client, input }) => {
      const able = members.filter(({ role }) => role.name === (input as PlannedAction).role)
      const planned = able.find(({ id }) => id === clients[client]?.id)
      return (planned ?? able[client % able.length])?.id
    }
  }

  listRemovable(settings: Settings): readonly NodeId[] {
    const members = this.listMembers(settings)
    const hasSibling = ({ id, role }: Member): boolean =>
      members.some((other) => other.role === role && other.id !== id)
    return members.filter((member) => hasActions(member.role) && hasSibling(member)).map(({ id }) => id)
  }

  private refuseDuplicateNames(): void {
    const { name, services } = this.definition
    const members = this.listMembers({ clients: this.defaultClients })
    const ids = [NEWCOMER, ...members.map(({ id }) => id), ...services.map((service) => service.name)]
    const hosts = ids.map((id) => id.toLowerCase())
    const duplicate = hosts.find((host, index) => hosts.indexOf(host) !== index)
    if (duplicate === undefined) return
    throw new UsageError(
      'bad-scenario',
      `defineAsyncScenario(${name}): two nodes would have the host name "${duplicate}". Rename a role.`,
    )
  }
}
