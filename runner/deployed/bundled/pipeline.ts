/** A deployed pipeline. Its clients are `petrel client`, whose files must equal those of `petrel compute`. */
import { DESK_ROLE } from '../../../explore/scenario/deployed.ts'
import type { PlannedOperation, ScenarioInput } from '../../../explore/scenario/scenario.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { ADMIN, NODE_PORT } from '../cluster/cluster.ts'
import { deskOf } from '../own/command-workload.ts'
import { type Actor, describeCommand } from '../site/actor.ts'
import type { Deployment, Driver } from '../site/driver.ts'
import { SERVES_AGAIN } from '../site/exits.ts'
import { configurationIn, DIRECTORY, type Files, filesUnder } from '../site/files.ts'
import { listClients } from './ring.ts'

const DATA = '/srv/data'
const EXPECTED = '/srv/expected'
const RESULTS = '/srv/results'
const ROWS = 1500
const RESULTS_ARE_RIGHT = 'each finished session has the results of petrel compute'
const FINISHED_SESSION = /^\/srv\/results\/session_[^/.]+(?=\/)/

/** @param sizeOption the option of `petrel data` that sets the number of rows */
export function pipelineDriver(system: string, sizeOption: string): Driver {
  return {
    defaults: { nodes: 2, clients: 2, operations: 2, durationMs: 4000 },
    properties: () => [],
    workload: (_client, count, random, { durationMs }) =>
      Array.from({ length: count }, (_, index) => ({
        atMs: Math.floor((0.4 * durationMs * (index + random.float())) / count),
        input: { action: 'upload', rows: ROWS },
      })),
    deploy: (input) => deploy(system, sizeOption, input),
  }
}

function deploy(system: string, sizeOption: string, { settings, operations, choose }: ScenarioInput): Deployment {
  if (settings.bug !== undefined) throw new UsageError('bad-option', `A deployed ${system} has no planted bugs.`)
  // Monitors need `petrel up`, which makes a run twice as expensive.
  const hasMonitors = choose('supervisor', ['node', 'node', 'node', 'up']) === 'up'
  const access = choose('tls', [true, false]) ? [] : ['--insecure']
  const planned = ['gateway', ...Array.from({ length: settings.nodes }, (_, index) => `worker-${index + 1}`)]
  const servers = hasMonitors ? planned : [...planned, 'broker']
  const clients = listClients(settings)
  const desks = [ADMIN, ...clients.map(deskOf)]
  const words = (command: string, ...more: readonly string[]): readonly string[] => [
    command,
    system,
    ...more,
    '--directory',
    DIRECTORY,
  ]
  const sizes = ['--workers', `${settings.nodes}`, '--monitors', hasMonitors ? '2' : '0']
  let expected: Files
  const runClient = async (actor: Actor, own: readonly PlannedOperation[]): Promise<void> => {
    for (const { id, atMs, input } of own) {
      await actor.sleepUntil(atMs)
      actor.program.ctx.history.invoke(id, input)
      await upload(actor, words('client', '--data', DATA, '--results', RESULTS), expected)
      actor.end(id, { outcome: 'ok', output: null })
    }
  }
  return {
    hosts: [...servers.map((id) => ({ id, role: 'server' })), ...desks.map((id) => ({ id, role: DESK_ROLE }))],
    preparation: {
      commands: [
        ['data', system, sizeOption, `${ROWS}`, '--out', DATA],
        ['compute', system, '--data', DATA, '--results', EXPECTED],
        words('setup', '--host', planned.join(), '--base-port', `${NODE_PORT}`, ...sizes, ...access),
      ],
    },
    begin: (site, prepared) => {
      const files = hasMonitors ? prepared : withOwnBrokerHost(prepared, system)
      expected = filesUnder(files, EXPECTED)
      for (const id of desks) site.install(id, filesUnder(files, DIRECTORY, DATA))
      for (const id of servers) {
        site.install(id, filesUnder(files, DIRECTORY))
        site.start(id, { kind: 'node', words: hasMonitors ? words('up', '--host', id) : words('node', id) })
      }
    },
    actors: clients.map((id, index) => ({
      id,
      role: 'client',
      run: (actor) =>
        runClient(
          actor,
          operations.filter(({ client }) => client === index),
        ),
    })),
    audit: (actor) =>
      actor.insist(SERVES_AGAIN, 'the status has no problem', async () => {
        const result = await actor.command(ADMIN, words('client', 'status'))
        return result.exitCode === 0 ? undefined : describeCommand(result)
      }),
  }
}

/** A host runs one node, so the broker's address is edited, as the manual allows. */
function withOwnBrokerHost(files: Files, system: string): Files {
  const configuration = { ...JSON.parse(configurationIn(files, `${system}.json`)), broker: `broker:${NODE_PORT}` }
  return new Map(files).set(`${DIRECTORY}/configuration/${system}.json`, Buffer.from(JSON.stringify(configuration)))
}

/** Repeats the command until it succeeds. However an attempt ends, what it has published must be right. */
async function upload(actor: Actor, words: readonly string[], expected: Files): Promise<void> {
  const desk: NodeId = deskOf(actor.program.ctx.self)
  await actor.insist(SERVES_AGAIN, 'an upload gets its results', async () => {
    const result = await actor.command(desk, words)
    const files = filesUnder(actor.site.filesOf(desk), RESULTS)
    const wrong = findWrongResult(files, expected)
    if (wrong !== undefined) actor.report(RESULTS_ARE_RIGHT, 'wrong file', `${wrong} on ${desk} is missing or differs`)
    if (result.exitCode !== 0) return describeCommand(result)
    if (listSessions(files).length === 0)
      actor.report(RESULTS_ARE_RIGHT, 'no results', `the client on ${desk} exited with 0, but there are no results`)
    return undefined
  })
}

function listSessions(results: Files): readonly string[] {
  return [...new Set([...results.keys()].flatMap((path) => FINISHED_SESSION.exec(path) ?? []))]
}

/** The first file that a finished session lacks, or has with other content than `petrel compute` has written. */
export function findWrongResult(results: Files, expected: Files): string | undefined {
  for (const session of listSessions(results))
    for (const [expectedPath, bytes] of expected) {
      const path = expectedPath.replace(EXPECTED, session)
      if (!path.endsWith('/') && !isSame(results.get(path), bytes)) return path
    }
  return undefined
}

function isSame(found: Uint8Array | undefined, expected: Uint8Array): boolean {
  return found !== undefined && Buffer.compare(found, expected) === 0
}
