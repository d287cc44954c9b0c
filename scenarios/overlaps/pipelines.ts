import type { Property } from '../../checks/property.ts'
import type { Scenario, ScenarioInput } from '../../explore/scenario/scenario.ts'
import { gatewayState, workerState } from '../../nodes/pipeline/checks/looking.ts'
import type { ClientTable } from '../../nodes/pipeline/client/uploads.ts'
import type { Keeper } from '../../nodes/pipeline/keeping/keeper.ts'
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

/** Fails the same units of a session every time, like a stage's function that throws for some row. */
const failingGuard: WorkGuard = (session, unit, work) => {
  if (hashPlain([session, unit], 0) % FAILS_ONE_IN === 0) throw new Error('an injected failure')
  return work()
}

function tune({ choose }: ScenarioInput): Tuning {
  return {
    pipeline: {
      mostWaitingBytes: choose('waiting bytes', [500, 1_000_000]),
      ...choose<Tuning['pipeline']>('sessions fail', [{}, {}, { guard: failingGuard }, { deliveryLimit: 2 }, {}]),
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
const hasSpilled = ({ sessions }: Keeper): boolean => [...sessions.values()].some(({ runs }) => runs.size > 0)

const OVERLAPS: readonly Property[] = [
  inWorker('a result was merged from disk while its first batches were unconfirmed', ({ giving }) =>
    [...giving.values()].some(({ result, unconfirmed }) => unconfirmed > 0 && (result?.heads.length ?? 0) > 0),
  ),
  inWorker('a restarted worker sent a result again', ({ giving, tally }) => giving.size > 0 && tally.received === 0),
  inWorker(
    'a stage failed a session while other output was unconfirmed',
    ({ confirms, giving }) => giving.size > 0 && [...confirms.groups.values()].some(({ due }) => due.kind === 'told'),
  ),
  inGateway(
    'the gateway had results on disk while another session was open',
    ({ keeper }) => keeper.sessions.size > 1 && hasSpilled(keeper),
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

function overlapsScenario<Input extends { readonly seed: number; readonly [field: string]: PlainData }>(
  system: string,
  trial: Omit<PipelineTrial<Input>, 'name' | 'about' | 'bugs'>,
): Scenario {
  const scenario = pipelineScenario({
    ...trial,
    name: `${system}-overlaps`,
    about: `${system} with spills, compaction, failing sessions and unconfirmed output that overlap`,
    // The planted bugs are measured in the original scenarios.
    bugs: [],
    tablesOf: (input) => withSpoiltRows(trial.tablesOf(input), input.seed),
    tune,
  })
  return {
    ...scenario,
    topology: (input) => scenario.topology(withChoices(input, CHOICES)),
    properties: (settings) => [...scenario.properties(settings), ...OVERLAPS],
  }
}

export const coffeeShopOverlaps: Scenario = overlapsScenario('coffee-shop', {
  ...coffeeShopTrial,
  // Enough sales for a result that is longer than a worker's window of unconfirmed batches.
  drawInput: (random) => ({ ...coffeeShopTrial.drawInput(random), transactions: random.pick([4, 15, 30]) }),
})

export const bikeRidesOverlaps: Scenario = overlapsScenario('bike-rides', bikeRidesTrial)
