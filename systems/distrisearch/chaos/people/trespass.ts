import { nameOf } from '../../../../nodes/distrisearch/client/operations.ts'
import type { FileName } from '../../../../nodes/distrisearch/files/version.ts'
import { failed, placeOf, SEARCH } from './file-work.ts'
import { documentIn } from './https-client.ts'
import type { Person } from './person.ts'
import { isUndecided } from './rights.ts'
import type { End } from './scene.ts'

/** A request template for testing authorization. */
export interface Wish {
  readonly words: string
  readonly request: (file: string) => string
  readonly body?: object | ((file: string) => object)
}

const PASSWORD = 'let me in, please'
const CONTENT = 'replaced by somebody who may not'

/** Requests that need a valid login. */
export const FOR_USERS: readonly Wish[] = [
  { words: 'to see the nodes', request: () => 'GET /api/nodes' },
  { words: 'to hear of all changes', request: () => 'GET /api/events' },
  {
    words: 'to replace a file',
    request: (file) => `PUT /api/files?path=${pathOf(file)}&overwrite=true`,
    body: Buffer.from(CONTENT),
  },
  { words: 'to delete a file', request: (file) => `DELETE ${placeOf(file)}` },
  {
    words: 'to announce an upload',
    request: () => 'POST /api/uploads',
    body: (file) => ({ path: nameOf(file).path, sizeBytes: 1 }),
  },
  {
    words: 'to change a password',
    request: () => 'PUT /api/auth/password',
    body: { password: PASSWORD, newPassword: PASSWORD },
  },
]

/** Reads of private files, which need a valid login. */
export const FOR_READERS: readonly Wish[] = [
  { words: 'to see what is known of a private file', request: (file) => `GET ${placeOf(file)}` },
  { words: 'to download a private file', request: (file) => `GET ${placeOf(file)}/download` },
]

/** Requests that need the administrator role, including the internal routes. */
export const FOR_ADMINISTRATORS: readonly Wish[] = [
  {
    words: 'to make an administrator',
    request: () => 'PUT /api/accounts/mallory',
    body: { password: PASSWORD, role: 'admin' },
  },
  { words: 'to remove an account', request: () => 'DELETE /api/accounts/mallory' },
  {
    words: 'to make all files public',
    request: () => 'PUT /api/public-folders',
    body: { node: 'uploads', path: '', isPublic: true },
  },
  { words: 'to see the ring', request: () => 'GET /ring' },
  { words: "to see the ring's events", request: () => 'GET /events' },
  { words: 'to remove a node', request: () => 'POST /events', body: { type: 'REMOVE', nodeId: 'none' } },
  { words: 'to shut a node down', request: () => 'POST /shutdown' },
  {
    words: 'to read a file as nodes do',
    request: (file) => `GET ${placeOf(file).replace('files', 'replication/read')}`,
  },
  {
    words: 'to delete a file as nodes do',
    request: () => 'POST /api/replication/write',
    body: (file) => ({ ...nameOf(file), revision: 1e9, upload: 'none', content: null }),
  },
  { words: 'to compare replicas', request: () => 'GET /api/replication/merkle/root' },
  { words: 'to take a checkpoint', request: () => 'POST /api/checkpoints' },
  { words: 'to restore a file', request: () => 'POST /api/restored/files', body: {} },
]

function pathOf(file: string): string {
  return encodeURIComponent(nameOf(file).path)
}

interface Circumstances {
  readonly file?: string
  /** Called afterwards: whether the request was forbidden for its whole duration. */
  readonly isStill?: () => boolean
}

/** Sends a request that this token does not authorize, and records the status. */
export function askUnauthorized(
  person: Person,
  who: string,
  token: string | undefined,
  attempt: Wish,
  { file = person.random.pick([...person.scene.files]), isStill = () => true }: Circumstances = {},
): Promise<End> {
  const request = attempt.request(file)
  const body = typeof attempt.body === 'function' ? attempt.body(file) : attempt.body
  const input = { action: 'ask', who, request: `${attempt.words} (${request})`, mayHave: false }
  return person.scene.note(person.who, input, async () => {
    try {
      const { status } = await person.ask({ request, token, body, readsBody: false })
      return isUndecided(status) || !isStill() ? ['fail', `status ${status}`] : ['ok', { status }]
    } catch (error) {
      return failed(error)
    }
  })
}

/** Searches as a guest, and records any private file among the hits. */
export function searchAsGuest(person: Person): Promise<End> {
  const { scene } = person
  const before = scene.changesOfFolders
  const input = { action: 'ask', who: 'a guest', request: `to search (${SEARCH})`, mayHave: true }
  return scene.note(person.who, input, async () => {
    try {
      const response = await person.ask({ request: SEARCH })
      if (response.status !== 200) return ['fail', `status ${response.status}`]
      const { hits } = documentIn<{ readonly hits: readonly FileName[] }>(response)
      const shown = hits.map(({ node, path }) => `${node}/${path}`).find((file) => scene.isPrivate(file))
      if (shown === undefined) return ['ok', { status: 200 }]
      return scene.changesOfFolders === before
        ? ['ok', { status: 200, shown }]
        : ['fail', 'a folder was changed meanwhile']
    } catch (error) {
      return failed(error)
    }
  })
}
