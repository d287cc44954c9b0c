/** The deployed DistriSearch: uploads, downloads, a watched folder, an account and checkpoints. */
import { OPERATOR } from '../../../../explore/scenario/deployed.ts'
import type { ScenarioInput } from '../../../../explore/scenario/scenario.ts'
import type { NodeId } from '../../../../sim/machine/machine.ts'
import { Cluster, RESTORED } from '../../cluster/cluster.ts'
import { backUpAndRestore, changeMembers, RESTORED_DIRECTORY } from '../../cluster/operator.ts'
import {
  type ClusterTask,
  drawClusterTasks,
  drawTaskTimeMs,
  listChanges,
  planTask,
  tasksOf,
  withoutTasks,
} from '../../cluster/tasks.ts'
import { deskOf } from '../../own/command-workload.ts'
import { type Actor, describeCommand, failureOfCommand, type Result } from '../../site/actor.ts'
import type { Deployment, Driver } from '../../site/driver.ts'
import { configurationIn, type Files, textIn } from '../../site/files.ts'
import { LAST_OUTPUT } from '../../site/preparation.ts'
import { auditStore, COMMAND, listClients, listServers, type Perform, planClients, planRequests } from '../ring.ts'
import { readsAreCurrent, type StoreRequest } from '../stored-values.ts'
import { Account, type AccountTask } from './accounts.ts'
import { contentOf, IN_PARTS, PART_STORED, SearchApi, valuesOf } from './api.ts'
import {
  auditFolder,
  type Edit,
  editFolder,
  EDITOR,
  EDITS,
  FIRST_FILES,
  FOLDER,
  FOLDER_CHANGED,
  planEdits,
  WATCHER,
} from './watched-folder.ts'

const KEYS = ['x.txt', 'y.txt']
const COMMAND_SHARE = 0.04
const CHANCE_OF_ACCOUNT = 0.25

export const distriSearchDriver: Driver = {
  defaults: { nodes: 3, clients: 2, operations: 20, durationMs: 14_000 },
  properties: () => [readsAreCurrent],
  moments: [
    { note: PART_STORED, count: 6, withinMs: 150 },
    // A file is stored once it has been unchanged for two seconds.
    { note: FOLDER_CHANGED, count: EDITS - 2, withinMs: 3000 },
  ],
  workload: (client, count, random, settings) => {
    const { durationMs } = settings
    const servers = listServers(settings)
    const requests = planRequests(count, random, settings, (index) => {
      const action = random.pick(['get', 'get', 'get', 'set', 'set', 'set', 'set', 'delete'] as const)
      const manner = action === 'set' && random.chance(0.6) ? IN_PARTS : ''
      const via = random.chance(COMMAND_SHARE) ? COMMAND : random.pick(servers) + manner
      return { action, key: random.pick(KEYS), ...(action === 'set' && { value: `v${client + 1}-${index}` }), via }
    })
    if (client > 0) return requests
    const account: AccountTask = { kind: 'account', ending: random.pick(['none', 'logout', 'remove-user'] as const) }
    const changes = listChanges(
      random,
      servers.filter((id) => id !== WATCHER),
      servers.length >= 3,
    )
    const tasks = [...drawClusterTasks(random, changes), ...(random.chance(CHANCE_OF_ACCOUNT) ? [account] : [])]
    const planned = tasks.map((task) => planTask(OPERATOR, drawTaskTimeMs(random, durationMs), task))
    return [...requests, ...planned, ...planEdits(random, durationMs)]
  },
  deploy,
}

function deploy(input: ScenarioInput): Deployment {
  const { settings, operations } = input
  const bugWords = settings.bug === undefined ? [] : ['--bug', settings.bug]
  const cluster = new Cluster({
    system: 'distrisearch',
    nodes: listServers(settings).map((id) => ({ id, role: 'server' })),
    desks: listClients(settings).map(deskOf),
    setUpWords: [],
    nodeWords: (id) => [...(id === WATCHER ? ['--folder', FOLDER] : []), ...bugWords],
  })
  const account = new Account(cluster)
  const edits = [...tasksOf<Edit>(operations, EDITOR)]
  let api: SearchApi
  const perform: Perform = (actor, request) =>
    request.via === COMMAND ? runCommand(actor, cluster, request) : api.perform(actor, request)
  const operate = async (actor: Actor): Promise<void> => {
    for (const { atMs, task } of tasksOf<ClusterTask | AccountTask>(operations, OPERATOR)) {
      await actor.sleepUntil(atMs)
      if (task.kind === 'account') await account.run(actor, api, task)
      else await (task.kind === 'backup' ? backUp(actor, cluster) : changeMembers(actor, cluster, task))
    }
  }
  const ownFiles = (host: NodeId): Files => (host === WATCHER ? FIRST_FILES : listFilesToPut(input))
  return {
    hosts: cluster.hosts,
    preparation: { commands: [cluster.setUpCommand, cluster.words('client', ['authority'])] },
    begin: (site, files) => {
      api = new SearchApi(configurationIn(files, 'access.key'), { ca: textIn(files, LAST_OUTPUT)! })
      cluster.begin(site, files, ownFiles)
    },
    actors: [
      ...planClients(input, perform),
      { id: OPERATOR, role: 'operator', run: operate },
      { id: EDITOR, role: 'operator', host: WATCHER, run: (actor) => editFolder(actor, edits) },
    ],
    audit: async (actor) => {
      await auditStore(actor, cluster, KEYS, perform)
      for (const host of cluster.members) {
        await auditFolder(actor, api, host)
        await account.audit(actor, api, host)
      }
      await account.auditRollback(actor, api)
    },
  }
}

function localPathOf(value: string): string {
  return `/home/${value}.txt`
}

function listFilesToPut({ operations }: ScenarioInput): Files {
  const requests = withoutTasks(operations).map(({ input }) => input as StoreRequest)
  const values = requests.flatMap(({ value, via }) => (via === COMMAND && value !== undefined ? [value] : []))
  return new Map(values.map((value) => [localPathOf(value), Buffer.from(contentOf(value))]))
}

async function runCommand(actor: Actor, cluster: Cluster, { action, key, value = '' }: StoreRequest): Promise<Result> {
  const desk = deskOf(actor.program.ctx.self)
  const download = `/tmp/download-${Math.round(actor.nowMs)}`
  const requests = {
    get: ['get', `uploads/${key}`, download],
    set: ['put', localPathOf(value), key, 'overwrite=true'],
    delete: ['delete', `uploads/${key}`],
  }
  const command = await actor.command(desk, cluster.words('client', requests[action]))
  const failure = failureOfCommand(command)
  if (failure !== undefined) return failure
  const hasSucceeded = command.exitCode === 0
  if (action !== 'get')
    return hasSucceeded ? { outcome: 'ok', output: null } : { outcome: 'fail', reason: describeCommand(command) }
  // The desk may have lost power since, and the manual does not say that a download is synced.
  if (actor.site.listFaultsOn(desk).length > 0) return { outcome: 'info', reason: 'a fault has struck the desk' }
  return { outcome: 'ok', output: hasSucceeded ? valuesOf(actor.site.readText(desk, download) ?? '') : [] }
}

function backUp(actor: Actor, cluster: Cluster): Promise<void> {
  return backUpAndRestore(actor, cluster, {
    kind: 'checkpoint',
    reads: KEYS.map((key): StoreRequest => ({ action: 'get', key, via: 'checkpoint' })),
    open: async (files) => {
      const api = new SearchApi(configurationIn(files, 'access.key', RESTORED_DIRECTORY), { rejectUnauthorized: false })
      return (request) => api.perform(actor, { ...(request as StoreRequest), via: RESTORED })
    },
  })
}
