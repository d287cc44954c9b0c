import type { Property } from '../../checks/property.ts'
import type { Scenario, ScenarioInput } from '../../explore/scenario/scenario.ts'
import { CITIES } from '../../nodes/bike-rides/made-rides.ts'
import { stations, trips } from '../../nodes/bike-rides/rows.ts'
import { gatewayState, workerState } from '../../nodes/pipeline/checks/looking.ts'
import type { ClientTable } from '../../nodes/pipeline/client/uploads.ts'
import type { Keeper } from '../../nodes/pipeline/keeping/keeper.ts'
import { clientTable } from '../../nodes/pipeline/trial/plain-computation.ts'
import type { WorkGuard } from '../../nodes/pipeline/worker/options.ts'
import { risingCount } from '../../nodes/rising-count.ts'
import { hashPlain } from '../../sim/encoding/hash.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { bikeRidesTrial } from '../pipelines/bike-rides.ts'
import { coffeeShopTrial } from '../pipelines/coffee-shop.ts'
import { pipelineScenario, type PipelineTrial, type Tuning } from '../pipelines/pipeline-scenario.ts'
import { overlapsOf, withChoices } from './overlap.ts'

/** A result leaves in many small batches, and nearly every batch makes a stage spill or compact its journal. */
const CHOICES = { 'rows of a batch': [1, 3], 'rows in memory': [1, 5], journal: [500, 3_000], part: [60, 400] }
/** A session has a few hundred units of work, so roughly every third session fails and its client starts another. */
const FAILS_ONE_IN = 800
const SPOILT_SHARE = 0.05
const SPOILT_CELLS = ['', 'x', '-1', '999']

/** Shorter than a long outage. Self-checks send the keep-alives without which every longer session would expire. */
const EXPIRES = { idleMs: 6_000, selfChecks: true }
/** More than a worker's window of unconfirmed batches. Such a session is slow, so few have them. */
const EXTRA_STATIONS = 36
const EXTRA_STATIONS_SHARE = 0.08

/** Fails the same units of a session every time, like a stage's function that throws for some row. */
const failingGuard: WorkGuard = (session, unit, work) => {
  if (hashPlain([session, unit], 0) % FAILS_ONE_IN === 0) throw new Error('an injected failure')
  return work()
}

function tune({ choose }: ScenarioInput): Tuning {
  return {
    pipeline: {
      mostWaitingBytes: choose('waiting bytes', [500, 1_000_000]),
      ...choose<Tuning['pipeline']>('sessions fail', [{}, {}, { guard: failingGuard }, { deliveryLimit: 2 }, EXPIRES]),
    },
    broker: { segmentBytes: choose('segment', [10_000, 1_000_000]) },
  }
}

/** Adds copies of some rows with one cell replaced, which are either rejected or repeat a key. */
function withSpoiltRows(tables: readonly ClientTable[], seed: number): readonly ClientTable[] {
  const random = independentStream(seed, 'spoilt rows')
  const spoilt = (cells: readonly string[]): readonly string[] => {
    const column = random.integer(0, cells.length - 1)
    return cells.map((cell, index) => (index === column ? random.pick(SPOILT_CELLS) : cell))
  }
  return tables.map(({ source, rows }) => ({
    source,
    rows: rows.flatMap((cells) => (random.chance(SPOILT_SHARE) ? [cells, spoilt(cells)] : [cells])),
  }))
}

const inWorker = overlapsOf(workerState)
const inGateway = overlapsOf(gatewayState)
const sharesDisk = ({ sessions }: Keeper): boolean =>
  sessions.size > 1 && [...sessions.values()].some(({ runs }) => runs.size > 0)

const OVERLAPS: readonly Property[] = [
  inWorker('a result was merged from disk while its first batches were unconfirmed', ({ giving }) =>
    [...giving.values()].some(({ result, unconfirmed }) => unconfirmed > 0 && (result?.heads.length ?? 0) > 0),
  ),
  inWorker('a restarted worker sent a result again', ({ giving, tally }) => giving.size > 0 && tally.received === 0),
  inWorker(
    'a stage failed a session while other output was unconfirmed',
    ({ confirms, giving }) => giving.size > 0 && [...confirms.groups.values()].some(({ due }) => due.kind === 'told'),
  ),
  inWorker('a stage had rows on disk while another session was open', ({ store }) =>
    [...store.keepers.values()].some(sharesDisk),
  ),
  risingCount('a journal was compacted while output was unconfirmed', (node) => {
    const state = workerState(node)
    // Right after a compaction, the next is due at twice the journal's length.
    return state !== undefined && state.giving.size > 0 && state.store.journal.length * 2 === state.store.replaceAt
      ? 1
      : 0
  }),
  risingCount('the gateway made a client wait for the broker', (node) => gatewayState(node)?.tally.putOff ?? 0),
]

/** The gateway spills only sorted answers, which the bike rides do not have. */
const SORTED_ON_DISK = inGateway('the gateway had results on disk while another session was open', ({ keeper }) =>
  sharesDisk(keeper),
)

function overlapsScenario<Input extends { readonly seed: number; readonly [field: string]: PlainData }>(
  system: string,
  trial: Omit<PipelineTrial<Input>, 'name' | 'about' | 'bugs'>,
  ownOverlaps: readonly Property[] = [],
): Scenario {
  const scenario = pipelineScenario({
    ...trial,
    name: `${system}-overlaps`,
    about: `${system} with spills, compaction, failing sessions and unconfirmed output that overlap`,
    // The planted bugs are measured in the original scenarios.
    bugs: [],
    tablesOf: (input) => withSpoiltRows(trial.tablesOf(input), input.seed),
    tune,
    failsSessions: true,
  })
  return {
    ...scenario,
    topology: (input) => scenario.topology(withChoices(input, CHOICES)),
    properties: (settings) => [...scenario.properties(settings), ...OVERLAPS, ...ownOverlaps],
  }
}

export const coffeeShopOverlaps: Scenario = overlapsScenario(
  'coffee-shop',
  {
    ...coffeeShopTrial,
    // Enough sales for a result that is longer than a worker's window of unconfirmed batches.
    drawInput: (random) => ({ ...coffeeShopTrial.drawInput(random), transactions: random.pick([4, 15, 30]) }),
  },
  [SORTED_ON_DISK],
)

/** Adds stations with one departure each, so that the result has a row for each of them. */
function withExtraStations(tables: readonly ClientTable[]): readonly ClientTable[] {
  const codes = Array.from({ length: EXTRA_STATIONS }, (_, index) => String(7_000 + index))
  const given = { city: CITIES[0]!, yearid: '2017', duration_sec: '60', start_date: '2017-06-30 08:30:00' }
  const extra = [
    clientTable(stations, [{ columns: ['code', 'name'], rows: codes.map((code) => [code, `Pier ${code}`]), given }]),
    clientTable(trips, [
      { columns: ['start_station_code', 'end_station_code'], rows: codes.map((code) => [code, code]), given },
    ]),
  ]
  return tables.map(({ source, rows }) => ({
    source,
    rows: [...rows, ...(extra.find((table) => table.source === source)?.rows ?? [])],
  }))
}

export const bikeRidesOverlaps: Scenario = overlapsScenario('bike-rides', {
  ...bikeRidesTrial,
  tablesOf: (input) => {
    const tables = bikeRidesTrial.tablesOf(input)
    return independentStream(input.seed, 'stations').chance(EXTRA_STATIONS_SHARE) ? withExtraStations(tables) : tables
  },
})
