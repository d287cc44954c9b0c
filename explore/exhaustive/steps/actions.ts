import { type Bounds, type SearchLimit, timeoutLimit } from '../bounds.ts'
import type { Parts, Row } from '../parts/parts.ts'
import { PairMap } from '../fingerprints/fingerprint-table.ts'
import type { Envelope, InFlight } from '../state/network.ts'
import type { ArmedTimer, Cell, Spent } from '../state/state.ts'
import type { Action } from './action.ts'

/** A key is the number of an envelope or of another event times `KINDS`, plus one of these. */
const KEY_OFFSETS = { deliver: 0, duplicate: 1, drop: 2, other: 3 } as const
const KINDS = 4

/** The actions at one node, and the ids of the parts from which they were listed. */
interface NodeActions {
  node: number
  inbox: number
  budget: number
  /** This array is reused, so only its first `count` actions are valid. */
  readonly actions: Action[]
  count: number
}

/** Whether an arrival is known to be no step at the node with this id of its part. */
export type IgnoredTest = (node: number, arrival: Action) => boolean

/** Enumerates the actions that are enabled in a state and allowed by the bounds. */
export class Actions {
  /** The result of the last `list`. It is reused, so it may have stale actions at its end. */
  readonly enabled: Action[] = []
  /** Every action so far, at the index of its id. */
  readonly all: Action[] = []
  /** The bounds that have ruled out an action. */
  readonly cutBy = new Set<SearchLimit>()
  private readonly bounds: Bounds
  private readonly parts: Parts
  private readonly role: string
  private readonly eventNumbers = new Map<string, number>()
  /** By the id of the envelope and the offset of the kind. */
  private readonly messageActions = new PairMap<Action>()
  /** These three are by the ids of the part and the budget. */
  private readonly ofNodes = new PairMap<readonly Action[]>()
  private readonly ofInboxesWhileUp = new PairMap<readonly Action[]>()
  private readonly ofInboxesWhileDown = new PairMap<readonly Action[]>()
  /** The actions last listed for each node. They are kept because successive states share most of their parts. */
  private readonly latest: readonly NodeActions[]
  private readonly isIgnored: IgnoredTest

  constructor(bounds: Bounds, parts: Parts, role: string, isIgnored: IgnoredTest) {
    this.latest = parts.names.map(() => ({ node: -1, inbox: -1, budget: -1, actions: [], count: 0 }))
    this.isIgnored = isIgnored
    this.bounds = bounds
    this.parts = parts
    this.role = role
  }

  /** Fills `enabled` and returns its length. It is sorted by key, so the order is consistent across states. */
  list(row: Row): number {
    const { columns, names } = this.parts
    const budget = row[columns.budget]!
    let count = 0
    for (let place = 0; place < names.length; place++) {
      const listed = this.latest[place]!
      const node = row[place]!
      const inbox = row[columns.inboxes + place]!
      const isCurrent = listed.node === node && listed.inbox === inbox && listed.budget === budget
      if (!isCurrent) this.relist(listed, node, inbox, budget)
      count = this.insert(listed, count)
    }
    return count
  }

  private relist(listed: NodeActions, node: number, inbox: number, budget: number): void {
    const { nodes, inboxes, budgets } = this.parts
    const { spent } = budgets.all[budget]!
    const { cell } = nodes.all[node]!
    const own = this.ofNodes.get(node, budget) ?? this.ofNodes.add(node, budget, this.listOfNode(cell, spent))
    const cache = cell.up ? this.ofInboxesWhileUp : this.ofInboxesWhileDown
    const arrivals =
      cache.get(inbox, budget) ??
      cache.add(inbox, budget, this.listOfInbox(inboxes.all[inbox]!.inFlight, cell.up, spent))
    listed.node = node
    listed.inbox = inbox
    listed.budget = budget
    listed.count = 0
    for (const action of own) listed.actions[listed.count++] = action
    for (const action of arrivals) if (!this.isIgnored(node, action)) listed.actions[listed.count++] = action
  }

  /** An insertion sort, which beats `Array.prototype.sort` on such short lists. */
  private insert(listed: NodeActions, count: number): number {
    const { enabled } = this
    for (let index = 0; index < listed.count; index++) {
      const action = listed.actions[index]!
      let at = count + index
      for (; at > 0 && enabled[at - 1]!.key > action.key; at--) enabled[at] = enabled[at - 1]!
      enabled[at] = action
    }
    return count + listed.count
  }

  private listOfInbox(inFlight: InFlight, isUp: boolean, spent: Spent): readonly Action[] {
    const actions: Action[] = []
    for (const envelope of this.parts.mail.arriving(inFlight)) {
      if (isUp) actions.push(this.messageAction('deliver', envelope))
      if (envelope.transport !== 'datagram') continue
      if (isUp && this.allows('duplicates', spent)) actions.push(this.messageAction('duplicate', envelope))
      if (this.allows('drops', spent)) actions.push(this.messageAction('drop', envelope))
    }
    return actions
  }

  private listOfNode(cell: Cell, spent: Spent): readonly Action[] {
    const { index: node, up, ended, timers, disk, role } = cell
    if (!up) return ended ? [] : [this.nodeAction('restart', node)]
    const actions: Action[] = []
    for (const timer of timers) if (this.mayFire(cell, timer)) actions.push(this.nodeAction('timeout', node, timer))
    if (disk.syncing > 0) actions.push(this.nodeAction('synced', node))
    if (role !== this.role) return actions
    if (this.allows('kills', spent)) actions.push(this.nodeAction('kill', node))
    if (!this.allows('powerLosses', spent)) return actions
    for (let kept = 0; kept <= disk.carriedOut; kept++)
      actions.push(this.nodeAction('power loss', node, undefined, kept))
    return actions
  }

  /** A fault with a bound of 0 is no part of the model, so it does not count as cut. */
  private allows(fault: keyof Spent, spent: Spent): boolean {
    if (spent[fault] < this.bounds[fault]) return true
    if (spent[fault] > 0) this.cutBy.add(fault)
    return false
  }

  private mayFire({ fired, role }: Cell, { timer }: ArmedTimer): boolean {
    const name = typeof timer === 'string' ? timer : timer.type
    const isSelected = this.bounds.timers?.includes(name) ?? true
    if (isSelected && fired < timeoutLimit(this.bounds, role)) return true
    this.cutBy.add(isSelected ? 'timeouts' : 'timers')
    return false
  }

  private messageAction(kind: 'deliver' | 'duplicate' | 'drop', envelope: Envelope): Action {
    const offset = KEY_OFFSETS[kind]
    const known = this.messageActions.get(envelope.id, offset)
    if (known !== undefined) return known
    const key = envelope.number * KINDS + offset
    const input = envelope.id * KINDS
    const action = { id: this.all.length, kind, key, input, node: envelope.to, envelope, timer: undefined, kept: 0 }
    this.all.push(action)
    return this.messageActions.add(envelope.id, offset, action)
  }

  /** All actions have the same fields in the same order, which keeps the search loop monomorphic. */
  private nodeAction(kind: Action['kind'], node: number, timer?: ArmedTimer, kept = 0): Action {
    const event = JSON.stringify([kind, node, timer?.key, kept])
    if (!this.eventNumbers.has(event)) this.eventNumbers.set(event, this.eventNumbers.size)
    const key = this.eventNumbers.get(event)! * KINDS + KEY_OFFSETS.other
    const action = { id: this.all.length, kind, key, input: key, node, envelope: undefined, timer, kept } as Action
    this.all.push(action)
    return action
  }
}

/** The first start of a node. It is no step of a path, so its key is outside the range of the others. */
export function firstStart(node: number): Action {
  return { id: -1, kind: 'restart', key: -1, input: -1, node, envelope: undefined, timer: undefined, kept: 0 }
}
