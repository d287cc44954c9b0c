/** A person who changes a watched folder, also while its node is down, and the check that the cluster follows. */
import type fs from 'node:fs'
import { inlineBuiltin } from '../../../../nodejs/host/inline-client.ts'
import type { Millis, NodeId, Random } from '../../../../sim/machine/machine.ts'
import { type Planned, planTask } from '../../cluster/tasks.ts'
import type { Actor } from '../../site/actor.ts'
import { type Files, filesUnder } from '../../site/files.ts'
import { describeReply, documentOf } from '../../site/http.ts'
import type { SearchApi } from './api.ts'

export const FOLDER = '/srv/watched'
export const EDITOR = 'editor'
export const WATCHER = 'n1'
export const FOLDER_CHANGED = 'the watched folder changed'
export const EDITS = 8
/** Only the files of the folder have this word. */
const WORD = 'storm'
const NAMES = ['a.txt', 'b.txt', 'c.txt', 'd.txt', 'e.txt', 'old/f.txt', 'old/g.txt', 'new/f.txt']
const FIRST_NAMES = ['a.txt', 'b.txt', 'c.txt', 'old/f.txt', 'old/g.txt']
const MOVES = [
  { name: 'old', to: 'new' },
  { name: 'a.txt', to: 'e.txt' },
  { name: 'b.txt', to: 'moved.txt' },
]

export type Edit =
  | { readonly kind: 'write'; readonly name: string; readonly text: string }
  | { readonly kind: 'remove'; readonly name: string }
  | { readonly kind: 'move'; readonly name: string; readonly to: string }

export const FIRST_FILES: Files = new Map(
  FIRST_NAMES.map((name, index) => [`${FOLDER}/${name}`, Buffer.from(`${WORD} first${index}`)]),
)

export function planEdits(random: Random, durationMs: Millis): readonly Planned[] {
  return Array.from({ length: EDITS }, (_, index) => {
    const name = random.pick(NAMES)
    const write: Edit = { kind: 'write', name, text: `${WORD} edit${index}` }
    const remove: Edit = { kind: 'remove', name }
    const edit = random.pick<Edit>([write, write, write, remove, remove, { kind: 'move', ...random.pick(MOVES) }])
    const atMs = durationMs * 0.9 * random.float()
    const planned = planTask(EDITOR, atMs, edit)
    if (edit.kind !== 'move' || random.chance(0.5)) return [planned]
    const back: Edit = { kind: 'move', name: edit.to, to: edit.name }
    return [planned, planTask(EDITOR, atMs + (durationMs - atMs) * random.float(), back)]
  }).flat()
}

/** Takes the edits from the list as it makes them, so that it continues after a power loss. */
export async function editFolder(actor: Actor, edits: { readonly atMs: Millis; readonly task: Edit }[]): Promise<void> {
  const files = inlineBuiltin('fs') as typeof fs
  for (let next = edits[0]; next !== undefined; next = edits[0]) {
    await actor.sleepUntil(next.atMs)
    const { task } = next
    const path = `${FOLDER}/${task.name}`
    edits.shift()
    actor.program.ctx.note(`${task.kind}s ${task.name}`)
    actor.site.announce(WATCHER, FOLDER_CHANGED)
    if (task.kind === 'remove') files.rmSync(path, { force: true })
    else if (task.kind === 'write') {
      files.mkdirSync(path.slice(0, path.lastIndexOf('/')), { recursive: true })
      files.writeFileSync(path, task.text, { flush: true })
    } else if (files.existsSync(path) && !files.existsSync(`${FOLDER}/${task.to}`))
      files.renameSync(path, `${FOLDER}/${task.to}`)
  }
}

interface Found {
  readonly hits: readonly { readonly node: string; readonly path: string; readonly snippet: string }[]
  readonly isWhole: boolean
}

/** A power loss can undo an edit, so the folder itself says what the cluster must hold. */
export function auditFolder(actor: Actor, api: SearchApi, host: NodeId): Promise<void> {
  const folder = filesUnder(actor.site.filesOf(WATCHER), FOLDER)
  return actor.insist(
    'the cluster holds what the watched folder holds',
    `a search at ${host} finds just its files`,
    async () => {
      const reply = await api.request(actor, host, { method: 'GET', path: `/api/search?q=${WORD}` })
      return reply.status === 200 ? describeDifference(documentOf<Found>(reply), folder) : describeReply(reply)
    },
  )
}

/** Undefined if a search has found exactly the files of the folder. */
export function describeDifference({ hits, isWhole }: Found, folder: Files): string | undefined {
  const texts = [...folder].map(
    ([path, bytes]) => [path.slice(FOLDER.length + 1), Buffer.from(bytes).toString()] as const,
  )
  const wanted = texts
    .filter(([, text]) => text.startsWith(`${WORD} `))
    .map(([name, text]) => `${WATCHER}/${name} (${text})`)
  const found = hits.map(({ node, path, snippet }) => `${node}/${path} (${snippet})`)
  const surplus = found.find((file) => !wanted.includes(file))
  const missing = wanted.find((file) => !found.includes(file))
  if (surplus !== undefined) return `it finds ${surplus}, which the folder does not have`
  if (missing !== undefined) return `it does not find ${missing}`
  return isWhole ? undefined : 'the result is incomplete'
}
