import type {
  Address,
  ClientContext,
  Disk,
  HistoryRecorder,
  Millis,
  NodeId,
  PlainData,
  Random,
  Tagged,
  TimerName,
} from '../../../sim/machine/machine.ts'
import { timerKey } from '../../../sim/encoding/timer-key.ts'
import { undeclaredError } from '../../../sim/sockets/acceptance.ts'
import { exploredRandom } from '../../run/path/explored-random.ts'
import type { Choices } from './choices.ts'
import { DiskDraft, type Files } from '../state/disk.ts'
import { HistoryDraft, type SmallHistory } from '../state/history.ts'
import type { ArmedTimer, Cell, Output } from '../state/state.ts'

/** A trace annotation from `ctx.note`. */
export interface Note {
  readonly event: string
  readonly detail: PlainData
}

/** The parts of the model that a handler call uses. */
export interface TurnHost {
  placeOf(id: NodeId): number | undefined
  isDeclared(type: string): boolean
  introduce(peer: NodeId): void
  diskWasRead(): void
}

/**
 * The context of one handler call, which collects its outputs. Clocks stand still, because all event orders are
 * explored regardless of time. `buggify` never fires.
 */
export class Turn implements ClientContext<Tagged, TimerName> {
  readonly self: NodeId
  readonly now: Millis = 0
  readonly wallClock: Millis = 0
  readonly disk: Disk
  readonly outputs: Output[] = []
  readonly notes: Note[] = []
  /** How many random numbers this incarnation has drawn without branching on them. */
  drawn: number
  /** Whether the handler asked for the history, so that its result may depend on it. */
  usedHistory = false
  private readonly draft: DiskDraft
  private readonly record: HistoryDraft
  private readonly choices: Choices
  private readonly cell: Cell
  private readonly host: TurnHost
  private readonly armed: Map<string, ArmedTimer>
  private over = false

  constructor(cell: Cell, history: SmallHistory, choices: Choices, host: TurnHost) {
    this.self = cell.id
    this.cell = cell
    this.choices = choices
    this.host = host
    this.drawn = cell.drawn
    this.armed = new Map(cell.timers.map((timer) => [timer.key, timer]))
    this.record = new HistoryDraft(history, cell.index, cell.id)
    this.draft = new DiskDraft(cell.disk, {
      wrote: () => this.emit({ kind: 'write' }),
      synced: () => this.emit({ kind: 'sync' }),
      read: () => this.host.diskWasRead(),
    })
    this.disk = this.draft
  }

  get random(): Random {
    return exploredRandom(this.choices, this.self, this.cell.incarnation, () => this.drawn++)
  }

  get history(): HistoryRecorder {
    this.usedHistory = true
    return this.record
  }

  send(to: NodeId, message: Tagged): void {
    if (!this.host.isDeclared(message.type)) throw undeclaredError(message.type)
    const place = this.host.placeOf(to)
    if (place === undefined) this.note('no such node', to)
    else this.emit({ kind: 'send', to: place, message })
  }

  setTimer(timer: TimerName, _after: Millis | readonly [Millis, Millis]): void {
    const key = timerKey(timer)
    this.armed.set(key, { key, timer })
  }

  cancelTimer(timer: TimerName): void {
    this.armed.delete(timerKey(timer))
  }

  introduce(peer: NodeId, _address?: Address): void {
    this.host.introduce(peer)
  }

  note(event: string, detail?: PlainData): void {
    this.notes.push({ event, detail })
  }

  buggify(_label: string): boolean {
    return false
  }

  outboxLength(_peer: NodeId): number {
    return 0
  }

  exit(reason: string): void {
    this.emit({ kind: 'exit', reason })
  }

  /** Invalidates the context once the handler has returned. */
  end(): void {
    this.over = true
  }

  get timers(): readonly ArmedTimer[] {
    return [...this.armed.values()].sort((left, right) => (left.key < right.key ? -1 : 1))
  }

  get versions(): readonly Files[] {
    const { versions } = this.cell.disk
    return this.draft.added.length === 0 ? versions : [...versions, ...this.draft.added]
  }

  get operations(): SmallHistory {
    return this.record.history
  }

  /** Whether an operation succeeded during this call. */
  get returned(): boolean {
    return this.record.returned
  }

  private emit(output: Output): void {
    if (this.over) throw new Error(`a context of ${this.self} was used outside its handler: a machine must not keep it`)
    this.outputs.push(output)
  }
}
