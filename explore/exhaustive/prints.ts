import type { Bounds } from './bounds.ts'
import type { CellDraft } from './steps/carry-out.ts'
import { diskFingerprint } from './state/disk.ts'
import { before, FingerprintSum, Hasher, join, same, type Fingerprint } from './fingerprints/fingerprint.ts'
import { canonicalHistory, type SmallHistory } from './state/history.ts'
import type { Mail } from './state/network.ts'
import type { Cell, Memory, SmallState } from './state/state.ts'
import type { Renaming } from './fingerprints/symmetry.ts'

type MemoryPrints = Pick<Memory, 'common' | 'prints'>

/** Fingerprints of states and of their parts, under each renaming of nodes. */
export class Prints {
  private readonly bounds: Bounds
  private readonly mail: Mail
  private readonly renamings: readonly Renaming[]
  private readonly hashers: readonly Hasher[]
  /** These ignore insertion order, which does not matter to properties. */
  private readonly memoryHashers: readonly Hasher[]
  private readonly histories = new WeakMap<SmallHistory, (Fingerprint | undefined)[]>()

  constructor(bounds: Bounds, mail: Mail, renamings: readonly Renaming[]) {
    this.bounds = bounds
    this.mail = mail
    this.renamings = renamings
    this.hashers = renamings.map(({ reading }) => new Hasher(reading))
    this.memoryHashers = renamings.map(({ reading }) => new Hasher({ ...reading, unordered: true }))
  }

  /** The fingerprints of a node, excluding its disk. */
  cell(cell: CellDraft): readonly Fingerprint[] {
    const { index, up, incarnation, exitReason, state, fired, drawn, timers, backlog } = cell
    return this.hashers.map((hasher, renaming) => {
      const armed = new FingerprintSum()
      for (const { timer } of timers) armed.add(hasher.of(timer))
      const own = hasher.of(up, incarnation, exitReason, fired, drawn, state)
      const waiting = backlog.map((output) =>
        output.kind === 'send'
          ? this.mail.envelope(index, output.to, output.message).prints[renaming]!
          : hasher.of(output.kind),
      )
      return join([own, armed.value, ...waiting])
    })
  }

  /**
   * The fingerprints of the properties' memory. `own` marks the memories that are kept per node. If the first
   * fingerprint matches `earlier`, the others are not recomputed.
   */
  memory(values: readonly unknown[], own: readonly boolean[], earlier?: MemoryPrints): MemoryPrints {
    const common = values.filter((_, index) => own[index] !== true)
    const apart = values.filter((_, index) => own[index] === true)
    const printUnder = (renaming: number, commonPrint: Fingerprint): Fingerprint =>
      join([commonPrint, this.memoryHashers[renaming]!.of(apart)])
    const commonPrint = this.memoryHashers[0]!.of(common)
    const first = printUnder(0, commonPrint)
    if (earlier !== undefined && same(first, earlier.prints[0]!)) return earlier
    const others = this.memoryHashers.slice(1).map((hasher, index) => printUnder(index + 1, hasher.of(common)))
    return { common: commonPrint, prints: [first, ...others] }
  }

  /** The smallest fingerprint of a state under any renaming. With `readsDisks`, all disks are included. */
  state(state: SmallState, readsDisks: boolean): Fingerprint {
    let smallest = this.stateUnder(state, readsDisks, 0)
    for (let renaming = 1; renaming < this.renamings.length; renaming++) {
      const other = this.stateUnder(state, readsDisks, renaming)
      if (before(other, smallest)) smallest = other
    }
    return smallest
  }

  private stateUnder(state: SmallState, readsDisks: boolean, renaming: number): Fingerprint {
    const { places } = this.renamings[renaming]!
    const cells = new FingerprintSum()
    for (const [index, cell] of state.cells.entries()) {
      const place = 2 * places[index]!
      cells.add(cell.prints[renaming]!, place)
      if (readsDisks || this.diskCounts(state, cell)) cells.add(join(diskFingerprint(cell.disk)), place + 1)
    }
    const { drops, duplicates, kills, powerLosses } = state.spent
    return join([
      cells.value,
      this.mail.fingerprint(state.inFlight, renaming),
      this.history(state.history, renaming),
      state.memory.prints[renaming]!,
      this.hashers[renaming]!.of(drops, duplicates, kills, powerLosses),
    ])
  }

  private history(history: SmallHistory, renaming: number): Fingerprint {
    let prints = this.histories.get(history)
    if (prints === undefined) {
      prints = []
      this.histories.set(history, prints)
    }
    return (prints[renaming] ??= this.hashers[renaming]!.of(canonicalHistory(history)))
  }

  /** A disk matters only if a restart may read it: the node is down, or can still crash. */
  private diskCounts({ spent }: SmallState, cell: Cell): boolean {
    if (!cell.up) return true
    return spent.kills < this.bounds.kills || spent.powerLosses < this.bounds.powerLosses
  }
}
