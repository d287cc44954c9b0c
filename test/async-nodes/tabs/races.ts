import { executeRun, outsidePromises, planRun, role } from '../../../index.ts'
import { define } from '../support.ts'

export const PAGE = new URL('races.page.mjs', import.meta.url)
const STEP_MS = 1000

const faultRace = (fault) => [
  { second: 'hold' },
  { first: 'watch' },
  { fault },
  { first: 'readOnline' },
  { first: 'probe' },
  { first: 'readLock' },
  { fault: 'end' },
  { first: 'readEvents', second: 'readSession' },
]

/** Each step has an action of the first tab, of the second or of both, or else a fault of the second. */
export const races = {
  counter: [{ first: 'count', second: 'count' }, { first: 'readCount' }],
  order: [{ first: 'listen' }, { second: 'writeAndPost' }, { first: 'readRound' }],
  ...Object.fromEntries(['close', 'reload', 'freeze', 'offline'].map((fault) => [fault, faultRace(fault)])),
}

export const stepsOf = (race) => [...races[race], { first: 'report', second: 'report' }]

/** Every outcome that the model gives for a race, under many schedules. */
export async function outcomesInModel(race, runs) {
  const steps = stepsOf(race).map((step, index) => ({ ...step, atMs: (index + 1) * STEP_MS }))
  const calls = steps.flatMap(({ first, second, atMs }) =>
    [first, second].flatMap((action, client) =>
      action ? [{ client, atMs, input: { role: 'tab', action, seed: 1 } }] : [],
    ),
  )
  const actions = Object.fromEntries(calls.map(({ input: { action } }) => [action, (page) => page[action]()]))
  const scenario = define(
    {
      server: role({ start: (node) => node.serve(() => new Response('pong')) }),
      tab: role({ browser: 'default', count: 2, start: PAGE, actions }),
    },
    { actions: 0, durationMs: 20 * STEP_MS, longOutages: false },
  )
  await scenario.prepare()
  const operations = calls.map((call, id) => ({ ...call, id }))
  const outcomes = new Set()
  for (let seed = 1; seed <= runs; seed++) {
    const { history, violations } = await outsidePromises(() => {
      const quiet = planRun(scenario, seed, scenario.defaults, { nemesis: [] })
      return executeRun(scenario, { ...quiet, operations, faults: faultsOf(steps, seed) })
    })
    if (violations.length > 0) throw new Error(violations[0].summary)
    for (const { output } of history) for (const outcome of output ?? []) outcomes.add(outcome)
  }
  return [...outcomes].sort()
}

function faultsOf(steps, seed) {
  const [begin, end] = steps.filter(({ fault }) => fault !== undefined)
  if (begin === undefined) return []
  const forMs = end.atMs - begin.atMs
  const fields = { close: { restartAfterMs: forMs, abrupt: seed % 4 === 0 }, reload: {} }[begin.fault] ?? { forMs }
  return [{ id: 1, kind: begin.fault, node: 'tab2', atMs: begin.atMs, ...fields }]
}
