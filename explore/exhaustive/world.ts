import type { Violation } from '../../checks/verdict.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Bounds } from './bounds.ts'
import type { HistoryPart } from './parts/histories.ts'
import type { NodePart } from './parts/nodes.ts'
import { createParts, type Parts, type Row } from './parts/parts.ts'
import { Watch } from './properties/watch.ts'
import { RowHasher } from './row-hasher.ts'
import type { Envelope } from './state/network.ts'
import { type Spent, unstartedCell } from './state/state.ts'
import type { Action } from './steps/action.ts'
import { Actions, firstStart, type IgnoredTest } from './steps/actions.ts'
import { NodeStepper, type Transition } from './steps/node-stepper.ts'
import { type Step, stepOf } from './steps/step.ts'
import { sendsSame, Transitions } from './steps/transitions.ts'
import type { SmallSystem } from './system.ts'

/** The result of a step. */
export interface Outcome {
  readonly row: Row
  violation: Violation | undefined
  /** Why a checker could not decide. */
  unknown: string | undefined
}

/** An initial state, and the outcomes of the random draws that led to it. */
export interface Start extends Outcome {
  readonly draws: readonly number[]
}

/** One way in which an action can go. It is undefined for a drop, in which no node takes part. */
export type Branch = Transition | undefined

const BRANCHES_OF_DROP: readonly Branch[] = [undefined]

/** The transition system for model checking. States are rows of interned parts, and there is no clock. */
export class SmallWorld {
  readonly parts: Parts
  readonly watch: Watch
  readonly actions: Actions
  readonly stepper: NodeStepper
  readonly transitions: Transitions
  readonly hasher: RowHasher
  /** The length of a row. */
  readonly width: number
  /** The result of the last `perform`. It is reused, so that a step allocates nothing. */
  readonly outcome: Outcome
  readonly system: SmallSystem
  private readonly keepsDelivered: boolean
  private readonly includesAllDisks: boolean

  constructor(system: SmallSystem, bounds: Bounds, includesAllDisks: boolean) {
    this.system = system
    this.keepsDelivered = bounds.network === 'duplicating'
    this.includesAllDisks = includesAllDisks
    this.parts = createParts(system, bounds)
    this.watch = new Watch(system, this.parts)
    this.stepper = new NodeStepper(system, bounds, this.parts, this.watch.stateful.length > 0)
    this.transitions = new Transitions(this.stepper, this.parts.keys)
    this.actions = new Actions(bounds, this.parts, system.role ?? 'server', this.createIgnoredTest(bounds))
    this.width = this.parts.columns.memories + this.watch.stateful.length
    this.outcome = { row: new Int32Array(this.width), violation: undefined, unknown: undefined }
    this.hasher = new RowHasher(this.parts, this.watch.stateful, includesAllDisks)
  }

  /** Whether a handler has read a disk that fingerprints leave out, so that distinct states may have been merged. */
  get lacksDisks(): boolean {
    return this.stepper.hasReadDisk && !this.includesAllDisks
  }

  /** Starts all nodes in order. There are several initial states if a `start` handler makes random choices. */
  starts(): readonly Start[] {
    // Every other kind of part gives its initial value the id 0.
    const row = new Int32Array(this.width)
    row.set(this.system.nodes.map((spec, place) => this.parts.nodes.intern(unstartedCell(spec, place)).id))
    let outcomes: readonly Start[] = [{ row, violation: undefined, unknown: undefined, draws: [] }]
    for (const place of this.system.nodes.keys()) outcomes = outcomes.flatMap((before) => this.start(before, place))
    return outcomes
  }

  branches(row: Row, action: Action): readonly Branch[] {
    if (action.kind === 'drop') return BRANCHES_OF_DROP
    return this.transitions.of(this.nodeAt(row, action.node), action, this.historyOf(row))
  }

  /**
   * Takes a step and fills `outcome`. Returns false if the receiver ignores a datagram, which is no step: it is
   * equivalent to delivering the datagram later or never.
   */
  perform(from: Row, action: Action, branch: Branch): boolean {
    const { outcome } = this
    const { row } = outcome
    const canBeIgnored = action.envelope !== undefined && !action.envelope.queued
    if (canBeIgnored && branch?.isIdle === true && this.watch.acceptsIdleStep(from, action.node)) return false
    row.set(from)
    outcome.violation = undefined
    outcome.unknown = undefined
    this.consume(row, action)
    if (branch === undefined) return true

    row[action.node] = branch.node.id
    if (branch.history !== undefined) row[this.parts.columns.history] = branch.history.id
    const hasSent = this.send(row, branch)
    if (!branch.node.cell.up) this.disconnect(row, action.node)
    outcome.violation = branch.violation ?? this.watch.observe(row, branch)
    if (outcome.violation !== undefined) return true
    if (branch.returned) {
      const { violation, unknown } = this.watch.histories.checkResponse(this.historyOf(row), row)
      outcome.violation = violation
      outcome.unknown = unknown
    }
    return !canBeIgnored || !branch.keepsNode || hasSent || this.hasChangedMemory(from, 'any')
  }

  /** Whether the last step, from `from`, did more than change its node and send messages. */
  hasGlobalEffect(from: Row, branch: Branch): boolean {
    if (branch === undefined) return false
    if (branch.history !== undefined || branch.mutated !== undefined || !branch.node.cell.up) return true
    return this.hasChangedMemory(from, 'shared')
  }

  historyOf(row: Row): HistoryPart {
    return this.parts.histories.all[row[this.parts.columns.history]!]!
  }

  /**
   * Advances `row` by a step of a counterexample, and adds to `draws`. Its handler runs again, because transitions keep
   * neither notes nor draws.
   */
  replay(row: Row, actionId: number, branchIndex: number, draws: number[]): Step {
    const action = this.actions.all[actionId]!
    const branch = this.branches(row, action)[branchIndex]
    const repeated =
      branch && this.stepper.executeAll(this.nodeAt(row, action.node), action, this.historyOf(row))[branchIndex]
    if (branch !== undefined && (repeated === undefined || !sendsSame(branch, repeated.transition)))
      throw new UsageError(
        'not-deterministic',
        'Repeating the same steps produced a different state. Check for a machine or property that keeps mutable data outside its state.',
      )
    this.perform(row, action, branch)
    row.set(this.outcome.row)
    draws.push(...(repeated?.draws ?? []))
    return stepOf(action, this.parts.names, repeated?.notes ?? [])
  }

  /** Ignored datagrams stay in flight, so they are most of the actions of some models. Sleep sets need to see them all. */
  private createIgnoredTest({ partialOrder }: Bounds): IgnoredTest {
    if (partialOrder || !this.watch.acceptsEveryIdleStep) return () => false
    return (node, arrival) =>
      arrival.kind === 'deliver' && !arrival.envelope.queued && this.transitions.isKnownIdle(node, arrival)
  }

  private start(before: Start, place: number): readonly Start[] {
    if (before.violation !== undefined) return [before]
    const action = firstStart(place)
    const executions = this.stepper.executeAll(this.nodeAt(before.row, place), action, this.historyOf(before.row))
    return this.branches(before.row, action).map((branch, index) => {
      const draws = executions[index]?.draws ?? []
      this.perform(before.row, action, branch)
      const { row, violation, unknown } = this.outcome
      return { row: row.slice(), violation, unknown: unknown ?? before.unknown, draws: [...before.draws, ...draws] }
    })
  }

  private nodeAt(row: Row, place: number): NodePart {
    return this.parts.nodes.all[row[place]!]!
  }

  /** Removes what the action uses up: a message, or one fault of the budget. */
  private consume(row: Row, action: Action): void {
    switch (action.kind) {
      case 'deliver':
        if (action.envelope.queued || !this.keepsDelivered) this.remove(row, action.envelope)
        return
      case 'drop':
        this.remove(row, action.envelope)
        return this.spend(row, 'drops')
      case 'duplicate':
        return this.spend(row, 'duplicates')
      case 'kill':
        return this.spend(row, 'kills')
      case 'power loss':
        return this.spend(row, 'powerLosses')
      default:
    }
  }

  private remove(row: Row, envelope: Envelope): void {
    const column = this.parts.columns.inboxes + envelope.to
    row[column] = this.parts.inboxes.remove(row[column]!, envelope)
  }

  private spend(row: Row, fault: keyof Spent): void {
    const { budgets, columns } = this.parts
    row[columns.budget] = budgets.spend(budgets.all[row[columns.budget]!]!, fault).id
  }

  /** Returns whether the messages in flight may have changed. */
  private send(row: Row, { sent, mutated }: Transition): boolean {
    const { inboxes, columns } = this.parts
    if (mutated !== undefined) {
      for (let column = columns.inboxes; column < columns.history; column++)
        row[column] = inboxes.afterMutation(row[column]!, mutated)
    }
    let hasChanged = mutated !== undefined
    for (let index = 0; index < sent.length; index++) {
      const envelope = sent[index]!
      const column = columns.inboxes + envelope.to
      const inbox = inboxes.add(row[column]!, envelope)
      hasChanged ||= inbox !== row[column]
      row[column] = inbox
    }
    return hasChanged
  }

  /** Ends the streams and the pending operations of a node that has gone down. */
  private disconnect(row: Row, place: number): void {
    const { inboxes, histories, columns } = this.parts
    for (let column = columns.inboxes; column < columns.history; column++)
      row[column] = inboxes.afterCrash(row[column]!, place)
    row[columns.history] = histories.afterCrash(this.historyOf(row), place).id
  }

  /** `shared` leaves out the memories that are kept per node. */
  private hasChangedMemory(from: Row, which: 'any' | 'shared'): boolean {
    const { stateful } = this.watch
    const { columns, keys } = this.parts
    for (let index = 0; index < stateful.length; index++) {
      const { memories, property } = stateful[index]!
      if (which === 'shared' && property.nodeByNode === true) continue
      const column = columns.memories + index
      if (!keys.areEqual(memories[from[column]!]!.key, memories[this.outcome.row[column]!]!.key)) return true
    }
    return false
  }
}
