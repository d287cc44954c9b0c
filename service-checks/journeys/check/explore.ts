/** Tries requests in states where they were not recorded, and undoes each of them. */
import type { JourneysResult } from '../../results/journey-results.ts'
import { HANG_MS } from '../../search/data/trial.ts'
import { isOutOfTime } from '../../simulated/deadline.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import type { Simulation } from '../../script/types.ts'
import type { Message } from '../format/journey.ts'
import { credentialsOf } from '../rivals/values.ts'
import { ActivityWatcher } from './activity.ts'
import type { PlannedRequest } from './catalogue.ts'
import {
  conflictFor,
  reversalOf,
  conflictsOf,
  type ExploredState,
  type Footprint,
  isOnSameRow,
  type AvailableWrite,
} from './effects.ts'
import { type Answer, Player, type Subject, WARM_UP_MS } from './player.ts'
import type { GuessedState, GuessedPair } from './guessed-states.ts'
import { quote, tablesOf } from './replay.ts'
import { Unresolved } from './secrets.ts'
import { outlineOf, shapeOf, type ExplorationPoint } from './survey.ts'
import { type Checkpoint, WorldStores } from './stores.ts'

export interface Exploration {
  /** False without a database, or if some store cannot be reset. */
  readonly isPossible: boolean
  readonly states: readonly ExploredState[]
  readonly crashes: JourneysResult['crashes']
  /** True if the time ran out before the last point. */
  readonly isCutShort?: boolean
}

interface Effect extends Footprint {
  readonly write: AvailableWrite
  readonly message: Message
}

/**
 * Sends a request in one state and undoes it. Undefined unless it gets its expected answer and writes. Equal requests
 * get the same object.
 */
type Probe = (request: PlannedRequest) => Promise<Effect | undefined>

/** The second gives other arguments, or another chance of a conflict. */
const MAX_WRITES_PER_ROUTE = 2

export class Explorer {
  private readonly subject: Subject
  private readonly run: ScriptRun
  private readonly watcher: ActivityWatcher
  private readonly stores: WorldStores
  private readonly crashes: JourneysResult['crashes'][number][] = []

  constructor(subject: Subject, run: ScriptRun) {
    this.subject = subject
    this.run = run
    this.watcher = new ActivityWatcher(run, subject.setup.fakes)
    this.stores = new WorldStores(run)
  }

  /**
   * Tries requests at each point. The points of one journey must be in the order of its requests. Without a database to
   * reset, nothing can be tried.
   */
  async explore(points: readonly ExplorationPoint[], sim: Simulation): Promise<Exploration> {
    const states: ExploredState[] = []
    if (!this.stores.canReset) return { states, crashes: [], isPossible: false }
    await sim.sleep(WARM_UP_MS)
    await this.watcher.learnIdleWrites()
    for (const [journey, own] of Map.groupBy(points, (point) => point.journey)) {
      const player = new Player(this.subject, this.run, journey)
      await player.begin(sim)
      let played = 0
      for (const point of own) {
        if (isOutOfTime(this.run)) return { states, crashes: this.crashes, isPossible: true, isCutShort: true }
        await player.playAll(point.prefix.slice(played))
        played = point.prefix.length
        const effects = await this.tryAll(player, point)
        states.push({
          journey,
          prefix: point.prefix,
          writes: effects.map(({ write }) => write),
          conflicts: conflictsOf(effects),
        })
      }
    }
    return { states, crashes: this.crashes, isPossible: true }
  }

  /** Takes a world of its own, because undoing a request does not give back the ids that it has used. */
  async examine({ pairs, ...state }: GuessedState, sim: Simulation): Promise<Exploration> {
    await sim.sleep(WARM_UP_MS)
    await this.watcher.learnIdleWrites()
    const player = new Player(this.subject, this.run, state.journey)
    await player.begin(sim)
    const { activity } = await this.watcher.during(async () => {
      await player.playAll(state.prefix)
      await player.repeatAll(state.repeats)
    }, 'start')
    const states: ExploredState[] = []
    if (activity.crash === undefined) {
      const probe = await this.probeFrom(player, state.journey)
      for (const pair of pairs) states.push({ ...state, ...(await tryPair(pair, probe)) })
    } else {
      const { route } = this.subject.catalogue.entry(pairs[0]!.first)
      this.crashes.push({
        route,
        journey: state.journey,
        message: `while the state was built: ${quote(this.run, activity.crash)}`,
      })
    }
    return { states, crashes: this.crashes, isPossible: true }
  }

  private async probeFrom(player: Player, journey: string): Promise<Probe> {
    const checkpoint = await this.stores.checkpoint()
    const effects = new Map<string, Effect | undefined>()
    return async (request) => {
      const message = messageOrNothing(player, request)
      if (message === undefined) return undefined
      const key = JSON.stringify({ ...message, as: undefined, status: request.expectedStatus })
      if (!effects.has(key)) {
        this.run.extendTimeLimit(2 * HANG_MS)
        const { effect, hasWritten } = await this.attempt(player, journey, request, message, checkpoint)
        if (hasWritten) await checkpoint.restore()
        effects.set(key, effect)
      }
      return effects.get(key)
    }
  }

  private async tryAll(player: Player, { journey, candidates: requestsByRoute }: ExplorationPoint): Promise<Effect[]> {
    const probe = await this.probeFrom(player, journey)
    const effects: Effect[] = []
    for (const requests of requestsByRoute) {
      const found: Effect[] = []
      for (const request of requests) {
        const effect = await probe(request)
        if (effect === undefined || effects.includes(effect) || found.includes(effect)) continue
        found.push(effect)
        const meetsRecorded = effects.length > 0 && isOnSameRow(effects[0]!, effect)
        if (meetsRecorded || found.length === MAX_WRITES_PER_ROUTE) break
      }
      effects.push(...found)
    }
    return effects
  }

  private async attempt(
    player: Player,
    journey: string,
    request: PlannedRequest,
    message: Message,
    checkpoint: Checkpoint,
  ): Promise<{ effect?: Effect; hasWritten: boolean }> {
    const { catalogue } = this.subject
    const { route } = catalogue.entry(request)
    const { expectedStatus } = request
    const isExpected = ({ isOk, status, redirect }: Answer): boolean =>
      expectedStatus === undefined
        ? isOk && (redirect === undefined || catalogue.isRecordedTarget(route, redirect))
        : !isOk && status === expectedStatus
    const { result, activity } = await this.watcher.during(() => player.call(message))
    const { writes, access, crash } = activity
    if (crash !== undefined) this.crashes.push({ route, journey, message: quote(this.run, crash) })
    if (!isExpected(result) || writes.length === 0) return { hasWritten: writes.length > 0 }
    const rows = await checkpoint.changedRows()
    // A request that only writes the values that are already there would show nothing in this state.
    const usesOnlyStores = [...access.keys()].every((service) => this.stores.has(service))
    if (rows.length === 0 && usesOnlyStores) return { hasWritten: true }
    const { redirect } = result
    const second = await player.call(message)
    const isRepeatable = isExpected(second) && second.redirect === redirect
    const outline = outlineOf(route, tablesOf(activity).writtenTables)
    const write = { request, route, shape: shapeOf(route, writes), outline, isRepeatable, redirect }
    return { effect: { write, message, rows, access }, hasWritten: true }
  }
}

async function tryPair(pair: GuessedPair, probe: Probe): Promise<Pick<ExploredState, 'writes' | 'conflicts'>> {
  const { purpose } = pair
  const nothing = { writes: [], conflicts: [] }
  const first = await probe(pair.first)
  if (first === undefined) return nothing
  const alone = { writes: [first.write], conflicts: [] }
  if (purpose.kind === 'refusal' && pair.second === undefined) return alone

  const request = pair.second ?? reversalOf(first.write.request, first.message, first.rows)
  const second = request && (await probe(request))
  if (second === undefined || second === first) {
    // The request is its own rival: the last one that a limit allows.
    return purpose.kind === 'boundary' && first.write.isRepeatable === false ? alone : nothing
  }
  const [sender, otherSender] = [first, second].map(({ message }) => JSON.stringify(credentialsOf(message)))
  const conflict = conflictFor(purpose, first, second)
  if (conflict === undefined || (purpose.kind === 'two users' && sender === otherSender)) return nothing
  const isLastRefusal = purpose.kind === 'boundary' && pair.first.expectedStatus !== undefined
  return {
    writes: [
      { ...first.write, isOnlyRival: !isLastRefusal },
      { ...second.write, isOnlyRival: true },
    ],
    conflicts: [conflict],
  }
}

export function messageOrNothing(player: Player, request: PlannedRequest): Message | undefined {
  try {
    return player.messageOf(request)
  } catch (error) {
    if (error instanceof Unresolved) return undefined
    throw error
  }
}
