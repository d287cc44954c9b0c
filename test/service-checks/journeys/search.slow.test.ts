import { describe, expect, test } from 'vitest'
import type { ScriptPlan } from '../../../explore/scenario/directed-search.ts'
import { SweepMerge, sweepSeeds, type SweepTotals } from '../../../explore/sweep/sweep.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { type FiniteJob, finiteSweep } from '../../../runner/sweep/finite.ts'
import { defineJourneys, type JourneysSetup, postgres } from '../../../runner/testing/index.ts'
import type { Task } from '../../../service-checks/journeys/check/search.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import type { SimulationSummary } from '../../../service-checks/results/simulation-summary.ts'

const SCHEMA = `CREATE TABLE notes (text text); CREATE TABLE redemptions (code text);
  CREATE TABLE pages (id int PRIMARY KEY, views int)`
const RACE = 'race: POST /redemptions || POST /redemptions'

interface Options extends Partial<JourneysSetup<unknown>> {
  readonly env?: Record<string, string>
  readonly job?: Partial<FiniteJob>
  /** Sees each task before it runs. */
  readonly stopsAt?: (task: Task) => boolean
  /** Changes what a run is told. */
  readonly edit?: (task: Task) => ScriptPlan | undefined
}

/** Checks one journey for each path. */
type Checked = SweepTotals & { readonly coverage?: SimulationSummary | undefined; readonly tasks: Task[] }

async function check(paths: readonly string[], options: Options = {}): Promise<Checked> {
  const { env, job, stopsAt, edit, ...setup } = options
  const fixtures = { postgres: { tables: { pages: [{ id: 1, views: 0 }] } } }
  const files = paths.map((path, index) => [
    `${index}.json`,
    JSON.stringify({ version: 1, fixtures, requests: [{ method: 'POST', path, status: 200 }] }),
  ])
  const scenario = defineJourneys({
    name: 'vouchers',
    services: {
      db: postgres({ schema: SCHEMA, binaries: POSTGRES_BINS[0] }),
      api: { run: './apps/vouchers.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres', ...env } },
    },
    journeys: temporaryFolder(Object.fromEntries(files)),
    ...setup,
  })
  const tasks: Task[] = []
  let isStopped = false
  const run: FiniteJob['run'] = (request, position) => {
    const recipe = request.recipes![position]!
    const task = recipe.script!.experiment as Task
    tasks.push(task)
    isStopped ||= stopsAt?.(task) === true
    const recipes = { [position]: { ...recipe, script: { ...recipe.script, ...edit?.(task) } } }
    return outsidePromises(() => sweepSeeds(scenario, { ...request, recipes }, position, 1))
  }
  const merge = new SweepMerge(scenario, scenario.defaults)
  const common = { scenario, request: { settings: scenario.defaults }, range: { firstSeed: 1, runs: 1 }, parallel: 1 }
  await scenario.prepare?.()
  await finiteSweep({ ...common, run, isInterrupted: () => isStopped, announce: () => {}, ...job }, merge)
  return { ...merge.totals(), tasks }
}

function findingsOf({ failures }: SweepTotals): string[] {
  return failures.map(({ violation }) => violation.finding!.id)
}

describe.runIf(POSTGRES_BINS.length > 0)('the search of checkJourneys', { timeout: 600_000 }, () => {
  test('finds the race of a suspicious write before it explores, and reports it after a stop', async () => {
    const result = await check(['/notes', '/views', '/redemptions'], { stopsAt: (task) => 'explore' in task })
    const checked = result.tasks.flatMap((task) => ('state' in task ? task.state.operations : []))
    expect(new Set(checked.map(({ label }) => label))).toEqual(new Set(['POST /redemptions']))
    expect([result.verdict, findingsOf(result)]).toEqual(['violated', [RACE]])
  })

  test('goes on if a screening fails', async () => {
    const { failures, tasks } = await check(['/redemptions'], {
      edit: (task) =>
        'screen' in task ? { experiment: { screen: [{ ...task.screen[0], prefix: [99] }] } } : undefined,
      stopsAt: (task) => 'explore' in task,
    })
    expect([failures, tasks.map((task) => Object.keys(task)[0])]).toEqual([[], ['replay', 'screen', 'explore']])
  })

  test('races every route with itself before it looks for jobs or injects a fault', async () => {
    const isDeeper = (task: Task): boolean =>
      'state' in task && (task.rounds !== undefined || task.trials.some(({ kind }) => !/^(?:serial|race)$/.test(kind)))
    const { verdict, coverage } = await check(['/notes', '/views'], { env: { JOB: 'yes' }, stopsAt: isDeeper })
    expect(verdict).toBe('unknown')
    expect(coverage!.operations!.trials.map(({ kind, operation }) => `${kind} ${operation}`).sort()).toEqual([
      'race POST /notes',
      'race POST /views',
    ])
  })

  test('passes for the chosen routes and says so, in worlds that a timer and an alias do not spoil', async () => {
    const { verdict, coverage } = await check(['/views', '/redemptions'], { routes: ['POST /v*'] })
    expect(verdict).toBe('ok')
    expect(coverage!.journeys).toMatchObject({ selected: ['POST /views'], checked: ['POST /views'], unchecked: [] })
    expect(coverage!.warnings).toEqual([expect.stringContaining('holds only for POST /views')])
    expect(coverage!.operations!.resetCosts).toEqual([])
  })

  test('names the file of a route that writes one, even if a timer writes it too', async () => {
    const range = { firstSeed: 1, runs: 1, routes: ['POST /uploads'] }
    const { coverage } = await check(['/views', '/uploads'], { routes: ['POST /views'], job: { range } })
    expect(coverage!.operations!.resetCosts).toEqual([
      { kind: 'files', operation: 'POST /uploads', step: expect.stringContaining('started.txt') },
    ])
  })

  test('is no pass if the fixture of a chosen route cannot be loaded', async () => {
    const journeyOf = (path: string, tables: object) =>
      JSON.stringify({
        version: 1,
        fixtures: { postgres: { tables } },
        requests: [{ method: 'POST', path, status: 200 }],
      })
    const journeys = temporaryFolder({
      'views.json': journeyOf('/views', { pages: [{ id: 1, views: 0 }] }),
      'redemptions.json': journeyOf('/redemptions', { renamed: [{ id: 1 }] }),
    })
    const { verdict, coverage } = await check([], { journeys, routes: ['POST /views', 'POST /redemptions'] })
    expect([verdict, coverage!.journeys!.selected]).toEqual(['unknown', ['POST /redemptions', 'POST /views']])
  })

  test('refuses a pattern that chooses no route', async () => {
    await expect(check(['/views'], { routes: ['POST /veiws'] })).rejects.toThrow(/matches no route.*POST \/views/)
  })

  test.each(['replay', 'explore'])('is no pass if the time runs out within a world of the kind %s', async (kind) => {
    const { verdict, coverage } = await check(['/notes', '/views'], {
      edit: (task) => (kind in task ? { timeLeftMs: 0 } : undefined),
    })
    expect(verdict).toBe('unknown')
    expect(coverage!.journeys).toMatchObject({
      replayed: kind === 'replay' ? 1 : 2,
      unchecked: ['POST /notes', 'POST /views'].map((route) => ({ route, reason: 'not finished' })),
    })
  })

  test('has the same result however many states run at once', async () => {
    const paths = ['/notes', '/redemptions']
    const { tasks: inTurn, ...one } = await check(paths)
    const { tasks: atOnce, ...many } = await check(paths, { job: { parallel: 3 } })
    expect(findingsOf(one)).toEqual([RACE])
    expect(many).toEqual(one)
    expect(atOnce).not.toEqual(inTurn)
  })
})
