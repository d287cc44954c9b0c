/**
 * Sends recorded writes twice at once, many in one world, to see which of them to check first. It knows nothing of
 * generated values, so it decides only the order of the search, and never a verdict.
 */
import { sortedBy } from '../../search/data/lists.ts'
import { HANG_MS } from '../../search/data/trial.ts'
import { isOutOfTime } from '../../simulated/deadline.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import type { Simulation } from '../../script/types.ts'
import type { Message } from '../format/journey.ts'
import { writingRefusalsOf } from '../rivals/boundaries.ts'
import { ActivityWatcher } from './activity.ts'
import type { PlannedRequest } from './catalogue.ts'
import type { ChangedRow } from './effects.ts'
import { messageOrNothing } from './explore.ts'
import { type Answer, Player, type Subject, WARM_UP_MS } from './player.ts'
import type { Played, State, Survey } from './survey.ts'
import { type Checkpoint, WorldStores } from './stores.ts'

/** A recorded request in its own state. */
export interface ScreenedWrite extends State {
  readonly choice: PlannedRequest
  /** Where its response leads if it succeeds. */
  readonly redirect: string | undefined
}

/** How two calls at once differ from two in a row, the stronger sign first. */
export const SIGNS = ['more successes', 'crash', 'other data'] as const

export interface Suspect extends ScreenedWrite {
  readonly sign: (typeof SIGNS)[number]
}

interface Outcome {
  readonly successes: number
  readonly data: string
  readonly hasCrashed: boolean
}

/** Larger numbers are mostly times, which differ in every attempt. */
const MAX_COUNTER = 1e9

/** One request for each kind of write that reads what it then changes, or that a test has sent concurrently. */
export function selectWritesToScreen(survey: Survey, isWanted: (route: string) => boolean): ScreenedWrite[] {
  const all = [...survey.played.values()].flat().filter(({ route }) => isWanted(route))
  const refusals = new Set(writingRefusalsOf(all.filter(({ matches }) => matches)))
  const writes = all.filter((one) => one.shape !== undefined || refusals.has(one))
  const likely = writes.filter(({ route, readsBeforeWriting }) => readsBeforeWriting || survey.isConcurrent(route))
  const kindOf = ({ route, status, writes: steps }: Played): string => JSON.stringify([route, status, steps])
  const earliestFirst = sortedBy(likely, ({ index }) => [index])
  return Array.from(Map.groupBy(earliestFirst, kindOf).values(), ([first]) => {
    const { journey, index, status, request } = first!
    const planned = { journey, index, ...(refusals.has(first!) && { expectedStatus: status }) }
    return { ...survey.stateBefore(journey, index), choice: planned, redirect: request.redirect }
  })
}

/**
 * Finds the writes that are likely to have a race. The writes of one journey must be in the order of its requests.
 * Finds nothing without a database to reset.
 */
export async function screen(
  subject: Subject,
  writes: readonly ScreenedWrite[],
  sim: Simulation,
  run: ScriptRun,
): Promise<Suspect[]> {
  const stores = new WorldStores(run)
  if (!stores.canReset) return []
  const watcher = new ActivityWatcher(run, subject.setup.fakes)
  const suspects: Suspect[] = []
  await sim.sleep(WARM_UP_MS)
  for (const [journey, own] of Map.groupBy(writes, (one) => one.journey)) {
    const player = new Player(subject, run, journey)
    await player.begin(sim)
    let played = 0
    for (const write of own) {
      if (isOutOfTime(run)) return suspects
      await watcher.during(() => player.playAll(write.prefix.slice(played)), 'start')
      played = write.prefix.length
      const message = messageOrNothing(player, write.choice)
      if (message === undefined) continue
      run.extendTimeLimit(4 * HANG_MS)
      const sign = await signOf(write, message, player, watcher, await stores.checkpoint())
      if (sign === 'hang') return suspects
      if (sign !== undefined) suspects.push({ ...write, sign })
    }
  }
  return suspects
}

/** After a hang, a lock may still be held, so the data cannot be reset. */
async function signOf(
  { redirect }: ScreenedWrite,
  message: Message,
  player: Player,
  watcher: ActivityWatcher,
  checkpoint: Checkpoint,
): Promise<Suspect['sign'] | 'hang' | undefined> {
  const attempt = async (send: () => Promise<readonly Answer[]>): Promise<Outcome | undefined> => {
    const { result: answers, activity } = await watcher.during(send, 'start')
    const hasCrashed = activity.crash !== undefined
    if (!hasCrashed && answers.some(({ status }) => status === undefined)) return undefined
    const data = outlineOfRows(await checkpoint.changedRows())
    const [restored] = await Promise.allSettled([checkpoint.restore()])
    const successes = answers.filter((answer) => answer.isOk && answer.redirect === redirect).length
    return restored.status === 'fulfilled' ? { successes, data, hasCrashed } : undefined
  }
  const atOnce = (): Promise<Answer[]> => Promise.all([player.call(message), player.call(message)])
  const serial = await attempt(async () => [await player.call(message), await player.call(message)])
  if (serial === undefined) return 'hang'
  // In the first race, one call often falls behind, because it waits for a new connection to the database.
  for (let round = 0; round < 2; round++) {
    const race = await attempt(atOnce)
    if (race === undefined) return 'hang'
    if (race.successes > serial.successes) return 'more successes'
    if (race.hasCrashed) return 'crash'
    if (race.successes === serial.successes && race.data !== serial.data) return 'other data'
  }
  return undefined
}

/** What does not depend on generated values: how many rows have changed, and the counters in those that were updated. */
function outlineOfRows(rows: readonly ChangedRow[]): string {
  const byTable = Map.groupBy(rows, ({ service, table }) => `${service}/${table}`)
  const outlines = Array.from(byTable, ([table, changed]) => {
    const keyOf = ({ key, row }: ChangedRow): string => JSON.stringify(key.map((column) => row[column]))
    const oldKeys = changed.filter(({ identity }) => identity !== undefined).map(keyOf)
    const updated = changed.filter((one) => one.identity === undefined && oldKeys.includes(keyOf(one)))
    const counters = updated
      .flatMap(({ row }) => Object.entries(row))
      .filter(([column, value]) => !/(?:^|_)id$|Id$/.test(column) && Math.abs(Number(value)) < MAX_COUNTER)
    return JSON.stringify([table, oldKeys.length, changed.length, counters.map(String).sort()])
  })
  return outlines.sort().join()
}
