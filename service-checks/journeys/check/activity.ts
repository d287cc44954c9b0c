/** Observes what the services do during one request. */
import { messageOf } from '../../../nodejs/client-errors.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { TEST_NODE } from '../../script/test-node.ts'
import { unique } from '../../search/data/lists.ts'
import { type TableUse, tableUsesOf } from '../../search/data/table-use.ts'
import { type DataAccess, unionOf } from '../../../stores/contract/data-access.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import { accessOf, type Step } from '../../script/step.ts'
import { schemaErrorIn } from './schema-error.ts'

export interface Activity {
  /** The ids of the steps that changed data or called a fake, sorted. */
  readonly writes: readonly string[]
  /** The ids of all steps at stores and fakes, sorted. */
  readonly steps: readonly string[]
  /** Such a request may lock two rows in the order of its arguments. */
  readonly writesOneTableTwice: boolean
  /** Whether it reads a table without a lock, and then changes it. */
  readonly readsBeforeWriting: boolean
  readonly tableUses: readonly TableUse[]
  /** By service. */
  readonly access: ReadonlyMap<string, DataAccess>
  readonly crash: string | undefined
  readonly notice: string | undefined
  /** What a database said about a table or a column that it lacks. */
  readonly schemaError?: string | undefined
}

/** Long enough to see the polls and heartbeats of an idle system. */
const IDLE_WATCH_MS = 5000

export class ActivityWatcher {
  private readonly run: ScriptRun
  private readonly fakes: readonly string[]
  private idleWrites: readonly string[] = []

  constructor(run: ScriptRun, fakes: readonly string[] = []) {
    this.run = run
    this.fakes = fakes
  }

  async learnIdleWrites(): Promise<void> {
    this.run.outside.enter('idle')
    this.idleWrites = (await this.watch(() => this.run.sleep(IDLE_WATCH_MS))).activity.writes
    this.run.outside.enter('start')
  }

  /**
   * A service that crashes meanwhile is restarted. At any other time, a crash fails the run. Calls that nothing answers
   * do not count in the phase `start`.
   */
  async during<Result>(
    work: () => Promise<Result>,
    phase: 'alone' | 'start' = 'alone',
  ): Promise<{ result: Result; activity: Activity }> {
    let crash: string | undefined
    this.run.onCrash = (_node, error) => void (crash ??= messageOf(error).split('\n')[0])
    this.run.outside.enter(phase)
    try {
      const { result, activity } = await this.watch(work)
      return { result, activity: { ...activity, crash } }
    } finally {
      this.run.onCrash = undefined
      this.run.outside.enter('start')
    }
  }

  private async watch<Result>(
    work: () => Promise<Result>,
  ): Promise<{ result: Result; activity: Omit<Activity, 'crash'> }> {
    const { run } = this
    const steps: Step[] = []
    const noticesOf = (): string[] => run.world.nodes.flatMap((node) => node.listCaveats())
    const earlierNotices = noticesOf()
    let schemaError: string | undefined
    run.watcher = (step) => {
      if (step.from === TEST_NODE) return
      if (step.kind === 'response') schemaError ??= schemaErrorIn(step)
      else steps.push(step)
    }
    try {
      const result = await work()
      const notice = noticesOf().find((one) => !earlierNotices.includes(one))
      return { result, activity: { ...this.summaryOf(steps), notice, schemaError } }
    } finally {
      run.watcher = undefined
    }
  }

  private summaryOf(steps: readonly Step[]): Omit<Activity, 'crash' | 'notice'> {
    const isStore = (service: string): boolean => this.run.services.named(service)[0]!.plan.provider !== undefined
    // Of the files, only SQLite's commits are data that a check compares.
    const relevant = steps.filter(({ kind, to, request }) =>
      kind === 'file'
        ? request.key.startsWith('COMMIT ')
        : this.fakes.includes(to) || isStore(to) || request.form === 'storage',
    )
    const writes = relevant.filter((step) => isWrite(accessOf(step)) && accessOf(step).changed?.length !== 0)
    const storeOf = ({ to }: Step): string => this.run.services.primaryOf(to) ?? to
    const services = unique(relevant.map(storeOf))
    const statements = writes.filter(({ kind, request }) => kind === 'request' && !request.key.startsWith('COMMIT'))
    const tables = statements.flatMap((step) => accessOf(step).writes)
    const readsBeforeWriting = statements.some((write) =>
      relevant.slice(0, relevant.indexOf(write)).some((step) => isUnlockedReadOf(step, write)),
    )
    return {
      readsBeforeWriting,
      steps: unique(relevant.map(({ id }) => id)).sort(),
      tableUses: tableUsesOf(relevant.map((step) => ({ ...accessOf(step), to: storeOf(step) }))),
      writesOneTableTwice: unique(tables).length < tables.length,
      writes: unique(writes.map(({ id }) => id))
        .filter((id) => !this.idleWrites.includes(id))
        .sort(),
      access: new Map(
        services.map((service) => [
          service,
          unionOf(relevant.filter((step) => storeOf(step) === service).map(accessOf)),
        ]),
      ),
    }
  }
}

function isUnlockedReadOf(step: Step, write: Step): boolean {
  const [{ effect, reads, outlines = [] }, { writes }] = [accessOf(step), accessOf(write)]
  if (effect !== 'read' || step.to !== write.to || outlines.some(({ isLocking }) => isLocking)) return false
  return reads === 'all' || writes === 'all' || reads.some((table) => writes.includes(table))
}
