/** The deployed `dht-kv`, through its HTTP API and its command line. */
import { OPERATOR } from '../../../explore/scenario/deployed.ts'
import type { ScenarioInput } from '../../../explore/scenario/scenario.ts'
import { Cluster, NODE_PORT, RESTORED } from '../cluster/cluster.ts'
import { backUpAndRestore, changeMembers, insistOnCommand, RESTORED_DIRECTORY } from '../cluster/operator.ts'
import { type ClusterTask, drawClusterTasks, drawTaskTimeMs, listChanges, planTask, tasksOf } from '../cluster/tasks.ts'
import { deskOf } from '../own/command-workload.ts'
import { type Actor, failureOfCommand, failureOfReply, printedDocument, type Result } from '../site/actor.ts'
import type { Deployment, Driver } from '../site/driver.ts'
import { textIn } from '../site/files.ts'
import { documentOf, type Endpoint } from '../site/http.ts'
import { LAST_OUTPUT } from '../site/preparation.ts'
import { auditStore, COMMAND, listClients, listServers, type Perform, planClients, planRequests } from './ring.ts'
import { readsAreCurrent, type StoreRequest, type Values } from './stored-values.ts'

const KEYS = ['petrel', 'tern', 'skua', 'auk']
const TYPES = { get: 'GET', set: 'PUT', delete: 'DELETE' } as const
const STATUSES = [200, 404, 503, 504, 507]
const COMMAND_SHARE = 0.02

export const dhtKvDriver: Driver = {
  defaults: { nodes: 4, clients: 3, operations: 60, durationMs: 10_000 },
  properties: () => [readsAreCurrent],
  workload: (client, count, random, settings) => {
    const servers = listServers(settings)
    const requests = planRequests(count, random, settings, (index) => {
      const action = random.pick(['get', 'get', 'get', 'set', 'set', 'set', 'delete'] as const)
      const via = random.chance(COMMAND_SHARE) ? COMMAND : random.pick(servers)
      return { action, key: random.pick(KEYS), ...(action === 'set' && { value: `v${client + 1}-${index}` }), via }
    })
    const tasks = client > 0 ? [] : drawClusterTasks(random, listChanges(random, servers, servers.length >= 3))
    return [...requests, ...tasks.map((task) => planTask(OPERATOR, drawTaskTimeMs(random, settings.durationMs), task))]
  },
  deploy,
}

function deploy(input: ScenarioInput): Deployment {
  const { settings } = input
  const usesTls = input.choose('tls', [true, false])
  const cluster = new Cluster({
    system: 'dht-kv',
    nodes: listServers(settings).map((id) => ({ id, role: 'server' })),
    desks: listClients(settings).map(deskOf),
    setUpWords: usesTls ? [] : ['--insecure'],
    nodeWords: () => (settings.bug === undefined ? [] : ['--bug', settings.bug]),
  })
  let tls: Endpoint['tls']
  const perform: Perform = (actor, request) =>
    request.via === COMMAND ? runCommand(actor, cluster, request) : send(actor, { host: request.via, tls }, request)
  const operate = async (actor: Actor): Promise<void> => {
    for (const { atMs, task } of tasksOf<ClusterTask>(input.operations, OPERATOR)) {
      await actor.sleepUntil(atMs)
      await (task.kind === 'backup' ? backUp(actor, cluster) : changeMembers(actor, cluster, task))
    }
  }
  return {
    hosts: cluster.hosts,
    preparation: { commands: [cluster.setUpCommand, ...(usesTls ? [cluster.words('client', ['certificate'])] : [])] },
    begin: (site, files) => {
      const pem = textIn(files, LAST_OUTPUT)!
      if (usesTls) tls = { key: pem, cert: pem, ca: pem }
      cluster.begin(site, files)
    },
    actors: [...planClients(input, perform), { id: OPERATOR, role: 'operator', run: operate }],
    audit: (actor) => auditStore(actor, cluster, KEYS, perform),
  }
}

async function send(
  actor: Actor,
  place: Pick<Endpoint, 'host' | 'tls'>,
  { action, key, value }: StoreRequest,
): Promise<Result> {
  const body = JSON.stringify({ type: TYPES[action], key, value })
  const reply = await actor.request(
    { ...place, port: NODE_PORT, statuses: STATUSES },
    { method: 'POST', path: '/', body },
  )
  if (reply.status !== 200 && reply.status !== 404) return failureOfReply(reply)
  return { outcome: 'ok', output: action === 'get' ? (documentOf<{ values?: Values }>(reply).values ?? []) : null }
}

async function runCommand(actor: Actor, cluster: Cluster, { action, key, value }: StoreRequest): Promise<Result> {
  const words = cluster.words('client', [action, key, ...(value === undefined ? [] : [value]), '--json'])
  const command = await actor.command(deskOf(actor.program.ctx.self), words)
  const found = command.exitCode === 0 ? printedDocument<{ values?: Values }>(command)?.values : []
  return failureOfCommand(command) ?? { outcome: 'ok', output: action === 'get' ? found : null }
}

function backUp(actor: Actor, cluster: Cluster): Promise<void> {
  return backUpAndRestore(actor, cluster, {
    kind: 'backup',
    reads: KEYS.map((key): StoreRequest => ({ action: 'get', key, via: 'backup' })),
    open: async () => {
      const pem = await insistOnCommand(
        actor,
        'a certificate is issued',
        cluster.words('client', ['certificate'], RESTORED_DIRECTORY),
      )
      return (request) =>
        send(actor, { host: RESTORED, tls: { key: pem, cert: pem, ca: pem } }, request as StoreRequest)
    },
  })
}
