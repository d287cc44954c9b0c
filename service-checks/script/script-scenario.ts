import type { ClusterView, HistoryProperty } from '../../checks/property.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { globalScopeOf } from '../../nodejs/host/own-globals.ts'
import { specOf } from '../../nodejs/program-options.ts'
import { toMs } from './duration.ts'
import { BODY_PROPERTY } from './failures.ts'
import { searchFaults } from './fault-search.ts'
import { ScriptRun } from './script-run.ts'
import { planServices } from './service-plan.ts'
import { type Script, testMachine } from './test-machine.ts'
import { TEST_NODE } from './test-node.ts'
import type { SimulationSetup } from './types.ts'

/** A script ends its own run, so the planned end must never come first. */
const NEVER_MS = 4e12

/** The state of each run, keyed by the node on which its test body runs. */
const runs = new WeakMap<object, ScriptRun>()

function runOf(view: ClusterView): ScriptRun {
  return runs.get(view.node(TEST_NODE)!)!
}

const bodyPasses: HistoryProperty = {
  kind: 'history',
  name: BODY_PROPERTY,
  clientVisible: true,
  check: (_history, view) => {
    const { violation, isOver, maskFailure } = runOf(view)
    if (violation !== undefined)
      return { verdict: 'violated', steps: 0, violations: [{ ...violation, ...maskFailure?.() }] }
    if (!isOver) return { verdict: 'unknown', steps: 0, reason: 'the run ended before the body had finished' }
    return { verdict: 'ok', steps: 0 }
  },
}

/** A script test as a scenario. Relative paths start at `testFile`. `userCode` is any function of the test file. */
export function scriptScenario(
  name: string,
  setup: SimulationSetup,
  body: Script['body'],
  testFile: string,
  userCode: object,
): Scenario {
  const { services = {}, properties = [], timeLimit = '10m' } = setup
  if (properties.some(({ kind }) => kind === 'eventually'))
    throw new UsageError(
      'bad-option',
      'A script test has no "eventually" properties. Call sim.eventually() in its body.',
    )
  const spec = { ...specOf(testFile, {}, new Error('called')), exports: {}, testScope: globalScopeOf(userCode) }
  const plans = planServices(services, spec)
  const script = { spec, body, timeLimitMs: toMs(timeLimit) }
  const serviceNodes = plans.flatMap(({ nodes, machine, next }) =>
    nodes.map((id) => ({ id, role: 'server', machine, ...(next && { upgraded: next.machine }) })),
  )
  return {
    name,
    about: `A script test${plans.length === 0 ? '' : ` of ${Object.keys(services).join(', ')}`}`,
    scripted: true,
    search: { start: searchFaults },
    known: setup.known,
    sourceFiles: [testFile, ...plans.flatMap(({ file, next }) => [file ?? [], next?.file ?? []].flat())],
    defaults: { nodes: serviceNodes.length, clients: 1, operations: 0, durationMs: NEVER_MS },
    network: { latencyMs: [0.5, 5], loss: 0, duplication: 0 },
    calmAt: 0.5,
    evidence: 0.5,
    nodesAreGiven: true,
    hiddenState: true,
    faults: { kinds: [] },
    workload: () => [],
    properties: () => [bodyPasses, ...properties],
    prepare: async () => {
      for (const plan of plans) await plan.provider?.prepare?.(plan.name)
    },
    topology: () => {
      let run: ScriptRun
      return {
        protocol: {},
        nodes: [{ id: TEST_NODE, role: 'client', machine: () => testMachine(script, () => run) }, ...serviceNodes],
        direct: (world, plan) => {
          run = new ScriptRun(world, plans, plan)
          runs.set(run.test, run)
          return run
        },
      }
    },
  }
}
