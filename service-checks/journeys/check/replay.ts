/** Replays journeys as they were recorded, to see which still work and what each request writes. */
import type { BrokenJourney, JourneysResult, MismatchCause } from '../../results/journey-results.ts'
import { messageOf } from '../../../nodejs/client-errors.ts'
import { processOf } from '../../../nodejs/machine.ts'
import { Secrets } from '../../../reports/activity/secrets.ts'
import { isWrite } from '../../../sim/protocols/steps.ts'
import { unique } from '../../search/data/lists.ts'
import type { RouteTableUse } from '../../search/data/table-use.ts'
import { HANG_MS } from '../../search/data/trial.ts'
import { isOutOfTime } from '../../simulated/deadline.ts'
import type { TableSet } from '../../../stores/contract/data-access.ts'
import type { ScriptRun } from '../../script/script-run.ts'
import type { Simulation } from '../../script/types.ts'
import { succeeded } from '../format/journey.ts'
import { referencesOf, SECRET } from '../format/references.ts'
import { isDeclaredRead } from '../format/routes.ts'
import { type Activity, ActivityWatcher } from './activity.ts'
import type { Entry } from './catalogue.ts'
import { type Answer, Player, type Subject, WARM_UP_MS } from './player.ts'
import { Unresolved } from './secrets.ts'

/** What a request did. Tables are named `service/table`, and `service/` stands for all of them. */
export interface Observation extends Pick<Activity, 'steps' | 'writes' | 'writesOneTableTwice' | 'readsBeforeWriting'> {
  readonly status: number | undefined
  readonly matches: boolean
  /** False for a redirect to another page than the recorded one. */
  readonly isOk: boolean
  readonly writtenTables: readonly string[]
  readonly usedTables: readonly string[]
}

export interface Replay {
  readonly journey: string
  /** Empty if the fixture could not be loaded. */
  readonly observations: readonly Observation[]
  readonly broken: BrokenJourney | undefined
  readonly crashes: JourneysResult['crashes']
  readonly tableUses?: readonly RouteTableUse[]
  /** The services that accept upgraded connections, whose messages no journey has. */
  readonly webSocketServers: readonly string[]
}

const MAX_QUOTE_LENGTH = 160
const NOT_SENT: Observation = {
  matches: false,
  status: undefined,
  isOk: false,
  steps: [],
  writesOneTableTwice: false,
  readsBeforeWriting: false,
  writes: [],
  writtenTables: [],
  usedTables: [],
}

/** Text from a service, as it may appear in a report. */
export function quote(run: ScriptRun, text: string): string {
  const masked = new Secrets().redact(run.world.secrets.mask(text))
  return masked.replaceAll(/\s+/g, ' ').trim().slice(0, MAX_QUOTE_LENGTH)
}

export async function replayJourneys(
  subject: Subject,
  names: readonly string[],
  sim: Simulation,
  run: ScriptRun,
): Promise<Replay[]> {
  await sim.sleep(WARM_UP_MS)
  const watcher = new ActivityWatcher(run, subject.setup.fakes)
  await watcher.learnIdleWrites()
  const replays: Replay[] = []
  for (const name of names) {
    replays.push(await replayOne(subject, name, watcher, sim, run))
    if (isOutOfTime(run)) break
  }
  return replays
}

async function replayOne(
  subject: Subject,
  journey: string,
  watcher: ActivityWatcher,
  sim: Simulation,
  run: ScriptRun,
): Promise<Replay> {
  const entries = subject.catalogue.entriesOf(journey)
  const player = new Player(subject, run, journey)
  let broken: BrokenJourney | undefined
  const breakAt = ({ index, route, request }: Entry, cause: MismatchCause, response?: string): void => {
    const { status: recordedStatus, redirect: recordedRedirect, recordedWith } = request
    const { maskedColumns } = subject.catalogue.journey(journey)
    broken ??= {
      journey,
      position: index + 1,
      route,
      recordedStatus,
      recordedRedirect,
      response,
      cause,
      maskedColumns,
      ...(recordedWith && { recordedWith }),
    }
  }
  run.extendTimeLimit((entries.length + 1) * HANG_MS)
  try {
    await player.loadFixtures()
  } catch (error) {
    const cause = error instanceof Unresolved ? error.missing : undefined
    breakAt(entries[0]!, cause ?? { kind: 'fixture', message: quote(run, messageOf(error)) })
    return { journey, observations: [], broken, crashes: [], webSocketServers: [] }
  }
  await subject.setup.setup?.(sim)

  const observations: Observation[] = []
  const tableUses: RouteTableUse[] = []
  const crashes: Replay['crashes'][number][] = []
  for (const entry of entries) {
    try {
      const phase = subject.catalogue.excluded.has(entry.route) ? 'start' : 'alone'
      const { result: answer, activity } = await watcher.during(() => player.play(entry.index), phase)
      const { status, redirect = answer.redirect, hasErrors = false } = entry.request
      const matches = answer.status === status && answer.redirect === redirect && answer.hasErrors === hasErrors
      const isOk = answer.isOk && (answer.redirect === undefined || (answer.redirect === redirect && status >= 300))
      const { steps, writes, writesOneTableTwice, readsBeforeWriting } = activity
      observations.push({
        matches,
        status: answer.status,
        isOk,
        steps,
        writes,
        writesOneTableTwice,
        readsBeforeWriting,
        ...tablesOf(activity),
      })
      const isInRead = isDeclaredRead(entry.request)
      const isForDisplay = isInRead && ![...activity.access.values()].some(isWrite)
      tableUses.push(...activity.tableUses.map((use) => ({ ...use, route: entry.route, isForDisplay, isInRead })))
      if (activity.crash !== undefined)
        crashes.push({ route: entry.route, journey, message: quote(run, activity.crash) })
      if (matches) continue
      const cause = causeOf(entry, answer, activity, standInsOf(subject, player, entry))
      const masked = 'message' in cause ? { ...cause, message: quote(run, cause.message) } : cause
      breakAt(entry, masked, quote(run, `${answer.status ?? ''} ${answer.redirect ?? answer.text}`))
    } catch (error) {
      if (!(error instanceof Unresolved)) throw error
      observations.push(NOT_SENT)
      breakAt(entry, error.missing)
    }
  }
  return { journey, observations, broken, crashes, tableUses, webSocketServers: webSocketServersOf(subject, run) }
}

function webSocketServersOf({ setup: { fakes = [] } }: Subject, { services }: ScriptRun): string[] {
  const accepting = services.replicas.filter(({ plan, node }) => {
    const servers = fakes.includes(plan.name) ? [] : (processOf(node.machine)?.program.httpServers ?? [])
    return [...servers].some((server) => server.listenerCount('upgrade') > 0)
  })
  return accepting.map(({ plan }) => plan.name)
}

export function tablesOf({ access }: Activity): Pick<Observation, 'writtenTables' | 'usedTables'> {
  const named = (service: string, tables: TableSet): string[] =>
    tables === 'all' ? [`${service}/`] : tables.map((table) => `${service}/${table.toLowerCase()}`)
  const writtenTables = [...access].flatMap(([service, { writes }]) => named(service, writes))
  const readTables = [...access].flatMap(([service, { reads }]) => named(service, reads))
  return { writtenTables, usedTables: unique([...writtenTables, ...readTables]) }
}

function standInsOf({ catalogue }: Subject, player: Player, { journey, request }: Entry): string[] {
  const { secrets = {} } = catalogue.journey(journey)
  const names = referencesOf({ ...request, signature: undefined }).flatMap(({ source, path }) =>
    source === SECRET ? path : [],
  )
  return unique(names).filter(
    (name) =>
      secrets[name]!.standIn !== undefined &&
      secrets[name]!.jwt === undefined &&
      player.secrets.given(name) === undefined,
  )
}

function causeOf(
  { request }: Entry,
  answer: Answer,
  { crash, notice, schemaError }: Activity,
  standIns: readonly string[],
): MismatchCause {
  const { status = 500, isOk } = answer
  if (schemaError !== undefined && !isOk) return { kind: 'schema', message: schemaError }
  if (crash !== undefined) return { kind: 'crash', message: crash }
  if (notice !== undefined && !isOk) return { kind: 'notice', message: notice }
  if (status >= 500) return { kind: 'server error' }
  if (status === 429) return { kind: 'rate limit' }
  if (isOk && !succeeded(request)) return { kind: 'now accepted' }
  if (standIns.length > 0) return { kind: 'stand-in', names: standIns }
  if (status === 401 || status === 403 || answer.redirect !== undefined) return { kind: 'unauthorized' }
  return { kind: status === 404 ? 'not found' : 'other' }
}
