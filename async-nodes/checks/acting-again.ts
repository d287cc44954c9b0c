import type { PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { PlannedAction } from '../layout.ts'
import { type ActionRecord, describeAction } from '../run/actions.ts'
import type { RunInput } from '../run/nodes.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { Baseline } from './baseline.ts'
import { failsByDesign, isRefusedWithoutFaults, type QuietResult } from './quiet-run.ts'
import type { Finding } from './finding.ts'

/** The wait after the first failed retry. It doubles after each, so that a broken node costs about eight of them. */
const FIRST_WAIT_MS = 1000

/** Has the nodes act again once a run has settled, and retries each action that fails until it succeeds. */
export class ActingAgain {
  /** The actions that were begun from here, with their times. */
  readonly added: PlannedOperation[] = []
  private readonly input: RunInput
  private readonly state: RunState
  private readonly world: World
  private readonly baseline: Baseline
  private readonly recoveryMs: Millis
  private lastId: number
  private firstAtMs: Millis | undefined
  private nextAtMs = 0
  private retries = 0

  constructor(input: RunInput, state: RunState, world: World, baseline: Baseline, recoveryMs: Millis) {
    this.input = input
    this.state = state
    this.world = world
    this.baseline = baseline
    this.recoveryMs = recoveryMs
    this.lastId = input.operations.reduce((max, { id }) => Math.max(max, id), 0)
  }

  /** Call this whenever the run has settled. Returns true if the nodes have more to do. */
  act(): boolean {
    const { nowMs } = this.world
    const isFirst = this.firstAtMs === undefined
    this.firstAtMs ??= nowMs
    if (isFirst && this.beginFinalActions()) return true
    const broken = this.listBroken()
    const giveUpAtMs = this.firstAtMs + this.recoveryMs
    if (broken.length === 0 || (this.retries > 0 && this.nextAtMs > giveUpAtMs)) return false
    if (nowMs < this.nextAtMs) return true
    const waitMs = FIRST_WAIT_MS * 2 ** this.retries++
    this.nextAtMs = nowMs >= giveUpAtMs ? Infinity : Math.min(giveUpAtMs, nowMs + waitMs)
    // An error of the application may need another action first, as a withdrawal needs a deposit.
    const needsOthers = this.retries > 1 && broken.some(({ failure }) => failure!.excuse === 'mayFail')
    for (const process of this.listReady()) {
      const own = broken.filter(({ node }) => node === process.id).map(({ action }) => action)
      this.begin(process, needsOthers ? Object.keys(process.role.actions ?? {}) : own)
    }
    return true
  }

  /** Has a node perform each of these actions once. Returns their ids. */
  begin(process: NodeProcess, actions: readonly string[]): readonly number[] {
    const operations = actions.map((action): PlannedOperation => {
      const id = ++this.lastId
      const input: PlannedAction = { role: process.role.name, action, seed: id }
      return { id, client: this.input.layout.indexOfClient(process.id, this.input.settings), atMs: 0, input }
    })
    this.start(process, operations)
    return operations.map(({ id }) => id)
  }

  /** An action counts as broken only if it does not fail in the same way without faults. */
  judge(withoutFaults: () => QuietResult): Finding | undefined {
    if (this.retries === 0) return undefined
    const broken = this.listBroken().find(
      (record) => !failsByDesign(withoutFaults(), record) && !isRefusedWithoutFaults(withoutFaults(), record),
    )
    if (broken === undefined) return undefined
    const seconds = Math.round((broken.startMs - this.firstAtMs!) / 1000)
    return {
      shape: `${broken.action} never succeeds again`,
      summary: `${broken.action} on ${broken.node} never succeeds again: ${broken.failure!.message}`,
      nodes: [broken.node],
      because: [
        `The faults had ended and the run had settled. ${describeAction(broken)} was the last of ${this.retries} retries in ${seconds} s.`,
      ],
    }
  }

  private beginFinalActions(): boolean {
    for (const process of this.listReady()) this.start(process, process.finalActions)
    return this.listReady().some(({ finalActions }) => finalActions.length > 0)
  }

  private start(process: NodeProcess, operations: readonly PlannedOperation[]): void {
    if (operations.length === 0) return
    const timed = operations.map(({ id, client, input }) => ({ id, client, input, atMs: this.world.nowMs }))
    this.added.push(...timed)
    process.addActions(timed)
  }

  /** The latest attempt of each action on each node, if it has failed. A restart may have repaired an earlier process. */
  private listBroken(): readonly ActionRecord[] {
    return this.listReady().flatMap(({ begun }) => {
      const latest = new Map(begun.map((record) => [record.action, record]))
      return [...latest.values()].filter((one) => one.status === 'failed' && !failsByDesign(this.baseline, one))
    })
  }

  private listReady(): readonly NodeProcess[] {
    return [...this.state.processes.values()].filter(({ isReady }) => isReady)
  }
}
