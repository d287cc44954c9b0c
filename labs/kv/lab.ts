import type { Lab, LabStage, Random } from 'petrel'
import {
  CLIENTS,
  driveClient,
  KEYS,
  labScenario,
  serviceProperties,
  THROUGHOUT,
  times,
  withFaults,
  lateRequests,
  withLongWorkload,
} from '../harness.ts'
import type { LabScenario, ScriptedFault } from '../harness.ts'

type Faults = (random: Random) => ScriptedFault[]

const LONG_RUN_EVERY = 50

const anyAction: LabScenario['action'] = (random) => random.pick(['get', 'put', 'append', 'append', 'append'])
/** With one writer per key and no appends, executing a request twice is harmless. */
const idempotent: LabScenario['action'] = (_random, client, key) => (key === KEYS[client] ? 'put' : 'get')

const loss: Faults = (random) => [{ kind: 'loss', ...THROUGHOUT, probability: random.pick([0.05, 0.15, 0.3]) }]
const duplication: Faults = () => [{ kind: 'duplication', ...THROUGHOUT, probability: 0.2 }]
const reordering: Faults = (random) => [
  {
    kind: 'reordering',
    ...THROUGHOUT,
    probability: random.pick([0.1, 0.3]),
    withinMs: random.pick([300, 1_000, 2_500]),
  },
]
const UNRELIABLE = [loss, duplication, reordering]

function crashes(nodes: readonly string[]): Faults {
  return (random) =>
    times(random, 300, 1_200).map((atMs) => {
      const crash = { atMs, node: random.pick(nodes), restartAfterMs: random.integer(5, 200) }
      return random.chance(0.4) ? { kind: 'power-loss', ...crash } : { kind: 'crash-in-output', power: true, ...crash }
    })
}

function stage(name: string, points: number, runs: number, faults: readonly Faults[], action = anyAction): LabStage {
  return {
    name,
    points,
    runs,
    scenario: (submission) =>
      labScenario({
        about: `Key-value lab: ${name}`,
        nodes: 1,
        action,
        server: () => submission.machine('createServer'),
        client: ({ operations }) =>
          driveClient(operations, (done) => submission.machine('createClient', { server: 'n1', done })),
        properties: serviceProperties(),
      }),
    plan: (plan, random) => {
      const drawn = faults.flatMap((draw) => draw(random))
      if (!faults.includes(reordering) || plan.seed % LONG_RUN_EVERY !== 0) return withFaults(plan, drawn)
      return withFaults(withLongWorkload(plan, random, 400, action!), [
        ...lateRequests(2_500),
        ...drawn.filter((fault) => 'node' in fault),
      ])
    },
  }
}

const lab: Lab = {
  title: 'An exactly-once key-value service',
  entry: 'kv.ts',
  stages: [
    stage('basic', 10, 50, []),
    stage('retries', 15, 100, [loss], idempotent),
    stage('duplicates', 20, 200, [loss, duplication]),
    stage('reordering', 15, 300, UNRELIABLE),
    stage('server-crashes', 25, 500, [...UNRELIABLE, crashes(['n1'])]),
    stage('client-crashes', 15, 500, [...UNRELIABLE, crashes(CLIENTS)]),
  ],
}

export default lab
