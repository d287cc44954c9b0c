/** The operator's tasks, step by step as the manual gives them. Each command is repeated until it succeeds. */
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { type Actor, describeCommand, problemOf, type Result } from '../site/actor.ts'
import type { Exit } from '../site/exits.ts'
import { DIRECTORY, type Files, filesOfNode } from '../site/files.ts'
import { ADMIN, type Cluster, NODE_PORT, RESTORED } from './cluster.ts'
import type { MemberTask } from './tasks.ts'

export const TASKS_FINISH = "a repeated command finishes the operator's task"
export const RESTORED_DIRECTORY = '/srv/restored'
/** How long it takes a person to copy a new node's files to its host. */
const COPY_MS = 500
/** How long it takes a person to notice that a node is lost. */
const NOTICE_MS = 3000

/** How a system's backup is made, and how its data is read again. */
export interface BackupSteps {
  /** A backup is a file, from which `petrel setup` restores. A checkpoint is restored into a running cluster. */
  readonly kind: 'backup' | 'checkpoint'
  /** The reads whose results the backup must hold. */
  readonly reads: readonly PlainData[]
  /** Returns how to read from the new cluster, given the files of its node. */
  readonly open: (files: Files) => Promise<(input: PlainData) => Promise<Result>>
}

/** Returns what the successful attempt has printed. */
export async function insistOnCommand(actor: Actor, goal: string, words: readonly string[]): Promise<string> {
  let printed = ''
  await actor.insist(TASKS_FINISH, goal, async () => {
    const result = await actor.command(ADMIN, words)
    printed = result.lines.join('\n')
    return result.exitCode === 0 ? undefined : describeCommand(result)
  })
  return printed
}

export async function changeMembers(actor: Actor, cluster: Cluster, task: MemberTask): Promise<void> {
  const { site } = actor
  const { spare } = cluster
  if (task.kind === 'transfer')
    return void (await insistOnCommand(actor, `${task.node} has led`, cluster.words('client', ['transfer', task.node])))
  const old: NodeId | undefined = task.kind === 'replace' ? task.node : undefined
  if (old !== undefined) {
    // A new cluster tolerates a loss only once all its nodes have joined.
    await cluster.awaitReady(actor)
    cluster.members.delete(old)
    site.release(old)
  }
  if (task.kind === 'replace' && task.isLost) {
    actor.program.ctx.note(`has lost ${old} with its disk`)
    site.retire(task.node)
    if (task.mistakenFor !== undefined) await removeByMistake(actor, cluster, task.mistakenFor)
  }
  const request = old === undefined ? ['add', spare] : ['replace', old]
  const words = cluster.words('client', [...request, '--address', `${spare}:${NODE_PORT}`])
  await Promise.all([insistOnCommand(actor, `${spare} has joined`, words), startSpare(actor, cluster)])
  if (old !== undefined) site.retire(old)
}

/** The command must refuse. Otherwise no majority is left, and the replacement that follows cannot finish. */
async function removeByMistake(actor: Actor, cluster: Cluster, node: NodeId): Promise<void> {
  await actor.program.sleep(NOTICE_MS)
  await actor.command(ADMIN, cluster.words('client', ['remove', node]))
}

/** The command writes the new node's files, and then waits for that node. */
async function startSpare(actor: Actor, cluster: Cluster): Promise<void> {
  const { site } = actor
  const { spare } = cluster
  const isWritten = (): boolean => site.readText(ADMIN, `${DIRECTORY}/configuration/${spare}.json`) !== undefined
  do {
    await actor.waitFor(isWritten)
    await actor.program.sleep(COPY_MS)
  } while (!isWritten())
  actor.program.ctx.note(`copies the files of ${spare} to its host, and starts it`)
  cluster.members.add(spare)
  cluster.startNode(site, spare, filesOfNode(site.filesOf(ADMIN), spare))
}

/**
 * A backup has every write that was acknowledged before it began. So it enters the history as reads that begin with it,
 * and whose results come from the restored cluster. The scenario's own properties then judge it.
 */
export async function backUpAndRestore(actor: Actor, cluster: Cluster, steps: BackupSteps): Promise<void> {
  const { site } = actor
  const { kind } = steps
  let ids: readonly number[] = []
  let attempts = 0
  let path = `/srv/${kind}`
  await actor.insist(TASKS_FINISH, `a ${kind} is made`, async () => {
    // A backup never replaces a file, and an attempt that was killed may have left a whole one.
    if (kind === 'backup') path = `/srv/backup-${++attempts}`
    ids = steps.reads.map((input) => actor.invoke(input))
    const result = await actor.command(ADMIN, cluster.words('client', [kind, path]))
    if (result.exitCode === 0) return undefined
    for (const id of ids) actor.end(id, { outcome: 'fail', reason: `the ${kind} was not made` })
    return describeCommand(result)
  })
  await setUpRestored(actor, cluster, kind === 'backup' ? ['--restore', path, '--tls'] : [])
  const [first] = cluster.servers
  const files = filesOfNode(site.filesOf(ADMIN), first!, RESTORED_DIRECTORY)
  site.install(RESTORED, files)
  site.start(RESTORED, { kind: 'node', words: cluster.words('node', [first!], RESTORED_DIRECTORY) })
  if (kind === 'checkpoint')
    await insistOnCommand(
      actor,
      'the checkpoint is restored',
      cluster.words('client', ['restore', path], RESTORED_DIRECTORY),
    )
  const read = await steps.open(files)
  for (const [index, id] of ids.entries())
    await actor.insist(TASKS_FINISH, 'the restored cluster answers', async () => {
      const result = await read(steps.reads[index]!)
      if (result.outcome === 'ok') actor.end(id, result)
      return problemOf(result)
    })
  actor.program.ctx.note(`has read the backup from ${RESTORED}, as the operations ${ids.join(', ')}`)
  site.retire(RESTORED)
}

async function setUpRestored(actor: Actor, cluster: Cluster, more: readonly string[]): Promise<void> {
  const places = ['--nodes', '1', '--host', RESTORED, '--base-port', `${NODE_PORT}`]
  const words = cluster.words('setup', [...places, ...more], RESTORED_DIRECTORY)
  let attempts = 0
  let hasFinishedEarlier = false
  // An attempt can be cut off after its last step.
  const excuses = ({ message }: Exit): boolean =>
    (hasFinishedEarlier = attempts > 1 && /is already set up|already holds a cluster/.test(message))
  await actor.insist(TASKS_FINISH, 'the backup is restored', async () => {
    attempts++
    const result = await actor.command(ADMIN, words, { excuses })
    return result.exitCode === 0 || hasFinishedEarlier ? undefined : describeCommand(result)
  })
}
