import { defineAsyncScenario, executeRun, outsidePromises, planRun, role } from '../../index.ts'
import { simulate } from '../../runner/vitest/simulate.ts'

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

export const define = (roles, options = {}) => defineAsyncScenario({ name: 'example', roles, actions: 4, ...options })

export const sweep = (scenario, runs = 10) => simulate(scenario, { runs }, 'test')

/** Runs a scenario with exactly these faults. Each action is `[client, role, action, atMs]`. */
export async function runWith(scenario, { faults = [], actions = undefined, calmAtMs = 3000 } = {}) {
  await scenario.prepare()
  return await outsidePromises(() => {
    const endMs = calmAtMs + 2000
    const plan = planRun(scenario, 1, scenario.defaults, { nemesis: [] })
    const operations = actions?.map(([client, name, action, atMs], id) => ({
      id,
      client,
      atMs,
      input: { role: name, action, seed: id },
    }))
    const fixed = {
      ...plan,
      settings: { ...plan.settings, durationMs: endMs },
      network: { latencyMs: [5, 5], loss: 0, duplication: 0 },
      syncMs: [1, 1],
      faults: faults.map((fault, index) => ({ id: index + 1, ...fault })),
      operations: operations ?? plan.operations,
      calmAtMs,
      endMs,
    }
    return executeRun(scenario, fixed, { trace: true })
  })
}

/** Runs roles that have only `start`, and returns their notes. */
export async function notesOf(starts, faults = [], options = {}) {
  const roles = Object.fromEntries(Object.entries(starts).map(([name, start]) => [name, role({ start })]))
  const { violations, trace } = await runWith(define(roles, { actions: 0, longOutages: false, ...options }), { faults })
  if (violations.length > 0) throw new Error(violations[0].summary)
  return trace.events.flatMap(({ notes }) => notes.map(({ event }) => event))
}
