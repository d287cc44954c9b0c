import { FILE_KEY_PREFIX, type FileName, fileKey } from '../../../nodes/distrisearch/files/version.ts'
import type { Consistency, FileAnswer, FoundFile } from '../../../nodes/distrisearch/messages/requests.ts'
import { MOST_HITS } from '../../../nodes/distrisearch/messages/schemas.ts'
import type { Desk } from './desk.ts'
import { insist, patience } from './patience.ts'

const TIMEOUT_MS = 10_000

/** Too few nodes respond to complete an operation. */
export class Unavailable extends Error {}

/** A path and its other Unicode normalization forms, which look the same to people. */
export function spellingsOf(path: string): readonly string[] {
  return [...new Set([path, path.normalize('NFC'), path.normalize('NFD')])]
}

/** Finds a file under any spelling of its path. */
export async function findFile(
  desk: Pick<Desk, 'ask'>,
  { node, path }: FileName,
  level: Consistency = 'quorum',
): Promise<FileAnswer> {
  let answer: FileAnswer = { status: 404 }
  for (const spelling of spellingsOf(path)) {
    answer = await findSpelling(desk, { node, path: spelling }, level)
    if (answer.status !== 404) break
  }
  return answer
}

async function findSpelling(desk: Pick<Desk, 'ask'>, name: FileName, level: Consistency): Promise<FileAnswer> {
  const ask = (consistency: Consistency): Promise<FileAnswer> =>
    insist(desk, { type: 'FIND FILE', ...name, consistency }, patience(TIMEOUT_MS))
  if (level !== 'strong') return ask(level)
  // The quorum read repairs replicas that are behind.
  const answer = await ask('quorum')
  return answer.status === 503 ? answer : ask('strong')
}

/** Returns the name of the file whose current version has this id. Throws if too few nodes can say that there is none. */
export async function findByFileId(desk: Pick<Desk, 'ask'>, fileId: string): Promise<FileName | undefined> {
  const request = { type: 'SEARCH', words: '', fileId, limit: 1 } as const
  // One replica of each file also answers without a quorum, but it may lack a file that was just uploaded.
  let answer = await insist(desk, request, patience(TIMEOUT_MS))
  if (answer.hits?.length === 0) answer = await desk.ask({ ...request, isThorough: true })
  const [hit] = answer.hits ?? []
  if (hit !== undefined) return { node: hit.node, path: hit.path }
  if (answer.isWhole !== true) throw new Unavailable('too few nodes answer to say whether there is such a file')
  return undefined
}

/** Every file or system record whose name starts with the prefix, as a quorum has them. Records need a prefix. */
export async function* listFiles(desk: Pick<Desk, 'ask'>, prefix?: FileName): AsyncIterable<FoundFile> {
  const keyPrefix = prefix === undefined ? FILE_KEY_PREFIX : fileKey(prefix)
  for (let afterKey = ''; ;) {
    const request = {
      type: 'SEARCH',
      words: '',
      limit: MOST_HITS,
      isThorough: true,
      list: { keyPrefix, afterKey },
    } as const
    const { hits = [], isWhole } = await desk.ask(request)
    if (isWhole !== true) throw new Unavailable('too few nodes are ready to give a complete list; try again')
    if (hits.length === 0) return
    yield* hits
    afterKey = fileKey(hits.at(-1)!)
  }
}
