import { write } from '../../versions/siblings.ts'
import type { Answer, PreparedWrite } from '../messages/requests.ts'
import { unavailable } from '../messages/requests.ts'
import { answerTo } from '../state/answer.ts'
import { replace, siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { bytesOf, positionOf } from '../state/items.ts'
import { isAnyLost } from '../state/kept-value.ts'
import { withoutOldWriters } from '../state/old-writers.ts'
import type { Asker } from '../state/state.ts'
import { quotaRefusal } from './admission.ts'
import { waitsForSync, whenDurable } from './group-commit.ts'

/**
 * Starts a write on its coordinator. The new version is made durable locally first, so that its counter is never
 * reused, and then all of the key's versions are replicated (Dynamo, sections 4.4 and 4.5).
 */
export function beginWrite(dht: Dht, asker: Asker, request: PreparedWrite): void {
  if (waitsForSync(dht, { kind: 'asked', asker, request })) return
  const { state, ctx } = dht
  const { key } = request
  const position = positionOf(key)
  const known = siblingsAt(state, position)
  const value = request.type === 'PUT' ? request.value : null
  const written = write(known, new Map(request.context), state.actor, value, state.collectedCount)
  const siblings = withoutOldWriters(dht, position, written)
  if (siblings.versions.length > 1 && bytesOf({ key, siblings }) > dht.options.maxItemBytes) {
    answerTo(ctx, asker, tooManyValues)
    return
  }
  if (isAnyLost(siblings)) {
    answerTo(ctx, asker, unavailable('another value of this key is damaged here; try again'))
    return
  }
  const refusal = quotaRefusal(dht, request, position, siblings)
  if (refusal !== undefined) {
    answerTo(ctx, asker, refusal)
    return
  }
  replace(dht, key, siblings)
  whenDurable(dht, { kind: 'write', asker, key, siblings })
}

const tooManyValues: Answer = {
  status: 413,
  message: 'the key has too many concurrent values: read them, and write one with the context of that answer',
}
