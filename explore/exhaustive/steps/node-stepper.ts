import type { Violation } from '../../../checks/verdict.ts'
import { DiskError, InvariantError } from '../../../sim/machine/machine.ts'
import { type Bounds, timeoutLimit } from '../bounds.ts'
import { containsAny } from '../objects/containers.ts'
import type { HistoryPart } from '../parts/histories.ts'
import type { NodePart } from '../parts/nodes.ts'
import type { Parts } from '../parts/parts.ts'
import { killed, powerLost } from '../state/disk.ts'
import type { Envelope } from '../state/network.ts'
import type { Cell, StoredOutput } from '../state/state.ts'
import type { SmallSystem } from '../system.ts'
import type { Action } from './action.ts'
import { type CellDraft, nextIncarnation, OutputExecutor } from './carry-out.ts'
import { Choices } from './choices.ts'
import { SocketCheck } from './socket-check.ts'
import { type Note, Turn } from './turn.ts'
import { changedMessage, violationOf } from './violation.ts'
import { WorkingCopy } from './working-copy.ts'

/** One outcome of an action at a node. It does not depend on the other nodes or on the network. */
export interface Transition {
  readonly id: number
  /** The node afterwards. */
  readonly node: NodePart
  readonly sent: readonly Envelope[]
  /** The history afterwards, if the handler changed it. */
  readonly history: HistoryPart | undefined
  /** Whether an operation succeeded. */
  readonly returned: boolean
  readonly violation: Violation | undefined
  /** The objects that the node had sent before, and has now mutated. */
  readonly mutated: ReadonlySet<object> | undefined
  /** What has become of the objects that changed, for the memories that refer to them. */
  readonly successors: ReadonlyMap<object, object> | undefined
  /** Whether the node, its disk and the history count as unchanged. */
  readonly keepsNode: boolean
  /** Whether the handler has had no effect at all. */
  readonly isIdle: boolean
}

/** A transition, and what else was observed while computing it. */
export interface Execution {
  readonly transition: Transition
  readonly usedHistory: boolean
  readonly notes: readonly Note[]
  /** The outcomes of the handler's explored random draws. */
  readonly draws: readonly number[]
}

/** Runs the handlers of machines. */
export class NodeStepper {
  /** Set once a handler other than `start` has read its disk. */
  hasReadDisk = false
  executions = 0
  private readonly system: SmallSystem
  private readonly bounds: Bounds
  private readonly parts: Parts
  private readonly needsSuccessors: boolean
  private readonly sockets: SocketCheck | undefined

  constructor(system: SmallSystem, bounds: Bounds, parts: Parts, needsSuccessors: boolean) {
    this.system = system
    this.bounds = bounds
    this.parts = parts
    this.needsSuccessors = needsSuccessors
    this.sockets = system.socketRules === false ? undefined : new SocketCheck(system)
  }

  /** Executes an action once for each combination of its handler's random choices. */
  executeAll(node: NodePart, action: Action, history: HistoryPart): readonly Execution[] {
    const executions: Execution[] = []
    const choices = new Choices()
    do executions.push(this.execute(node, action, history, choices))
    while (choices.next())
    return executions
  }

  private execute(before: NodePart, action: Action, { history }: HistoryPart, choices: Choices): Execution {
    const { places, nodes, histories, keys } = this.parts
    const working = new WorkingCopy(this.parts, action.node)
    const cell: CellDraft = { ...this.prepare(before.cell, action), state: working.copy(before.cell.state) }
    const turn = new Turn(cell, history, choices, {
      placeOf: (id) => places.get(id),
      isDeclared: (type) => Object.hasOwn(this.system.protocol, type),
      introduce: (peer) => this.sockets?.introduce(action.node, peer),
      diskWasRead: () => {
        if (action.kind !== 'restart') this.hasReadDisk = true
      },
    })
    const refusedArrival = action.envelope && this.sockets?.checkArrival(action.envelope)
    const thrown = this.callHandler(cell, action, turn, working)
    const mutated = working.restoreSent()
    if (mutated !== undefined) cell.backlog = cell.backlog.map((output) => this.afterMutation(output, mutated))

    const executor = new OutputExecutor(cell, this.bounds.syncs)
    if (thrown !== undefined) executor.stop(turn.outputs)
    else carryOut(executor, action, turn, working)
    cell.state = working.storeState(cell.state)

    const node = nodes.intern(cell)
    const keepsHistory = turn.operations === history
    const keepsDisk = cell.disk === before.cell.disk
    const keepsNode = keepsHistory && keepsDisk && keys.areEqual(node.keyWithoutDisk, before.keyWithoutDisk)
    const refusal = refusedArrival ?? this.sockets?.checkSent(executor.sent)
    const violation = refusal ?? this.checkMessages(action, mutated) ?? (thrown && violationOfError(thrown.error, cell))
    const transition: Transition = {
      id: this.executions++,
      node,
      sent: executor.sent,
      history: keepsHistory ? undefined : histories.intern(turn.operations),
      returned: turn.returned,
      violation,
      mutated,
      successors: this.needsSuccessors ? working.findSuccessors() : undefined,
      keepsNode,
      isIdle:
        keepsNode && node === before && executor.sent.length === 0 && violation === undefined && mutated === undefined,
    }
    return { transition, usedHistory: turn.usedHistory, notes: turn.notes, draws: choices.taken }
  }

  /** Returns the node as its handler finds it. */
  private prepare(cell: Cell, action: Action): Cell {
    if (action.kind === 'restart') return nextIncarnation(cell, this.system.nodes[cell.index]!.machine())
    if (action.kind !== 'timeout') return cell
    const fired = cell.fired + (Number.isFinite(timeoutLimit(this.bounds, cell.role)) ? 1 : 0)
    return { ...cell, fired, timers: cell.timers.filter(({ key }) => key !== action.timer.key) }
  }

  /** Calls the handler of the action, if it has one. Returns what it threw. */
  private callHandler(
    cell: CellDraft,
    action: Action,
    turn: Turn,
    working: WorkingCopy,
  ): { error: unknown } | undefined {
    const machine = cell.machine!
    try {
      if (action.kind === 'restart') cell.state = machine.start(turn)
      else if (action.kind === 'timeout') machine.onTimer!(cell.state, turn, working.copy(action.timer.timer))
      else if (action.kind === 'deliver' || action.kind === 'duplicate') {
        const { from, message } = action.envelope
        machine.onMessage(cell.state, turn, this.parts.names[from]!, working.copy(message))
      }
      return undefined
    } catch (error) {
      return { error }
    } finally {
      turn.end()
      const { versions } = turn
      if (versions !== cell.disk.versions) cell.disk = { ...cell.disk, versions }
      cell.timers = turn.timers
      cell.drawn = turn.drawn
    }
  }

  private afterMutation(output: StoredOutput, mutated: ReadonlySet<object>): StoredOutput {
    if (output.kind !== 'send') return output
    return { kind: 'send', envelope: this.parts.mail.afterMutation(output.envelope, mutated) }
  }

  /** A sender's change is a violation once the message arrives. A receiver's change is one at once. */
  private checkMessages({ node, envelope }: Action, mutated: ReadonlySet<object> | undefined): Violation | undefined {
    const { names, store } = this.parts
    if (envelope !== undefined) {
      const isChanged = envelope.isMutated || (mutated !== undefined && containsAny(envelope.message, mutated))
      if (isChanged) return changedMessage(envelope.message.type, names[envelope.from]!, names[node]!)
    }
    for (const object of mutated ?? []) {
      const sender = store.ownerOf(object)!.index
      if (sender !== node) return changedMessage('a message', names[sender]!, names[node]!)
    }
    return undefined
  }
}

function carryOut(executor: OutputExecutor, action: Action, turn: Turn, working: WorkingCopy): void {
  switch (action.kind) {
    case 'synced':
      return executor.synced()
    case 'kill':
      return executor.goDown(killed(executor.cell.disk))
    case 'power loss':
      return executor.goDown(powerLost(executor.cell.disk, action.kept))
    default:
      return executor.all(
        turn.outputs.map((output) =>
          output.kind === 'send' ? { kind: 'send', envelope: working.storeMessage(output.to, output.message) } : output,
        ),
      )
  }
}

/** A disk error only stops the node. */
function violationOfError(error: unknown, { id }: Cell): Violation | undefined {
  if (error instanceof DiskError) return undefined
  const property = error instanceof InvariantError ? 'invariant of the machine' : 'no machine throws'
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return violationOf(property, `${id}: ${message}`, id)
}
