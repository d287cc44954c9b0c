import type { AnyMachine } from '../../../sim/machine/machine.ts'
import type { Bounds } from '../bounds.ts'
import { beginSync, carryOut, completeSync, killed, type DiskState } from '../state/disk.ts'
import type { Envelope } from '../state/network.ts'
import type { ArmedTimer, Cell, Output, StoredOutput } from '../state/state.ts'

/** A mutable cell that a step is still building. */
export type CellDraft = { -readonly [Field in keyof Cell]: Cell[Field] }

/** Applies a handler's outputs, in program order, to a draft cell, and collects the messages that leave it. */
export class OutputExecutor {
  readonly sent: Envelope[] = []
  readonly cell: CellDraft
  private readonly syncs: Bounds['syncs']

  constructor(cell: CellDraft, syncs: Bounds['syncs']) {
    this.cell = cell
    this.syncs = syncs
  }

  /** If syncs are separate steps, the outputs after a sync wait in the backlog. */
  all(outputs: readonly StoredOutput[]): void {
    const { cell } = this
    const backlog: StoredOutput[] = [...cell.backlog]
    for (const item of outputs) {
      if (cell.disk.syncing > 0) backlog.push(item)
      else this.one(item)
      if (!cell.up) return
    }
    cell.backlog = backlog
  }

  /** Completes the sync in progress and resumes the backlog. */
  synced(): void {
    const waiting = this.cell.backlog
    this.cell.disk = completeSync(this.cell.disk)
    this.cell.backlog = []
    this.all(waiting)
  }

  /** Stops the node after its handler threw. Only the writes before the first sync are kept. */
  stop(outputs: readonly Output[]): void {
    for (const { kind } of outputs) {
      if (this.cell.disk.syncing > 0 || kind === 'sync') break
      if (kind === 'write') this.cell.disk = carryOut(this.cell.disk)
    }
    this.goDown(killed(this.cell.disk))
  }

  /** Discards everything about the process except its disk. */
  goDown(disk: DiskState): void {
    const { cell } = this
    cell.disk = disk
    cell.up = false
    cell.state = undefined
    cell.machine = undefined
    cell.timers = []
    cell.backlog = []
    cell.drawn = 0
  }

  private one(item: StoredOutput): void {
    const { cell } = this
    switch (item.kind) {
      case 'send':
        this.sent.push(item.envelope)
        break
      case 'write':
        cell.disk = carryOut(cell.disk)
        break
      case 'sync':
        if (cell.disk.carriedOut === 0) break
        cell.disk = beginSync(cell.disk)
        if (this.syncs === 'immediate') cell.disk = completeSync(cell.disk)
        break
      case 'exit':
        cell.ended = true
        cell.exitReason = item.reason
        this.goDown(killed(cell.disk))
        break
    }
  }
}

/** Returns a node's state after a restart, before its `start` handler has run. */
export function nextIncarnation(cell: Cell, machine: AnyMachine): Cell {
  const timers: readonly ArmedTimer[] = []
  return { ...cell, up: true, incarnation: cell.incarnation + 1, machine, timers, backlog: [], drawn: 0 }
}
