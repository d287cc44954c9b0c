import { recordAt } from '../../storage/journal.ts'
import type { Broker } from '../state/handling.ts'
import type { StoredContent, StoredMessage } from '../state/state.ts'
import { pathOf } from './log.ts'
import { contentOf, type MessageRecord } from './records.ts'

/** The estimated memory overhead of a cached body, and of each message's index entry. */
const CONTENT_BYTES = 200
const INDEX_BYTES = 200
/** The fraction of the memory limit available for cached bodies. */
const CONTENT_SHARE = 0.5

export function memoryOf({ state }: Broker): number {
  return state.log.contentBytes + INDEX_BYTES * state.messages.size
}

/** Caches a message's body if there is room. */
export function keep(broker: Broker, number: number, content: StoredContent): void {
  const { messages, log } = broker.state
  const { segment } = messages.get(number)!
  if (makeRoom(broker, content.body.length, segment)) log.segments.get(segment)!.contents.set(number, content)
}

export function forget({ state }: Broker, number: number, { segment, bodyBytes }: StoredMessage): void {
  if (state.log.segments.get(segment)!.contents.delete(number)) state.log.contentBytes -= CONTENT_BYTES + bodyBytes
}

/**
 * Returns a message's content from the cache or the disk. A disk read also caches the segment's later messages, which
 * will be needed soon.
 */
export function contentOfMessage(broker: Broker, number: number): StoredContent {
  const { state, ctx } = broker
  const { segment: place, offset } = state.messages.get(number)!
  const segment = state.log.segments.get(place)!
  const kept = segment.contents.get(number)
  if (kept !== undefined) return kept
  const path = pathOf(place)
  const bytes = ctx.disk.read(path)!
  const read = (at: number): StoredContent => contentOf(recordAt(bytes, at, path) as MessageRecord)
  for (const live of segment.live) {
    if (live <= number || segment.contents.has(live)) continue
    const message = state.messages.get(live)!
    if (!makeRoom(broker, message.bodyBytes, place)) break
    segment.contents.set(live, read(message.offset))
  }
  return read(offset)
}

/**
 * Reserves cache space, evicting bodies from the newest segments, which are needed last. Returns false if there is
 * still no room after evicting all segments newer than `own`.
 */
function makeRoom({ state, options }: Broker, bodyBytes: number, own: number): boolean {
  const { log, tally } = state
  const bytes = CONTENT_BYTES + bodyBytes
  const maxCachedBytes = CONTENT_SHARE * options.memoryBytes - bytes
  for (let place = log.newest; place > own && log.contentBytes > maxCachedBytes; place--) {
    const { contents } = log.segments.get(place)!
    for (const [number, { body }] of contents) {
      if (log.contentBytes <= maxCachedBytes) break
      contents.delete(number)
      log.contentBytes -= CONTENT_BYTES + body.length
      tally.evicted++
    }
  }
  if (log.contentBytes > maxCachedBytes) return false
  log.contentBytes += bytes
  return true
}
