import { type FileName, fileKey } from '../../../nodes/distrisearch/files/version.ts'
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
  consistency: Consistency = 'quorum',
): Promise<FileAnswer> {
  let answer: FileAnswer = { status: 404 }
  for (const spelling of spellingsOf(path)) {
    const request = { type: 'FIND FILE', node, path: spelling } as const
    // A strong read follows a quorum read, which repairs replicas that are behind.
    if (consistency !== 'eventual') answer = await insist(desk, request, patience(TIMEOUT_MS))
    if (consistency !== 'quorum' && answer.status !== 503)
      answer = await insist(desk, { ...request, consistency }, patience(TIMEOUT_MS))
    if (answer.status !== 404) break
  }
  return answer
}

/** Every file and system record whose name starts with the prefix, as a quorum has them. */
export async function* listFiles(desk: Pick<Desk, 'ask'>, prefix?: FileName): AsyncIterable<FoundFile> {
  const keyPrefix = prefix === undefined ? 'file/' : fileKey(prefix)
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
