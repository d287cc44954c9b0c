/** What a node refuses at once, because it has no room for it or is too busy. */
import type { Position } from '../../ring/ring.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { type Answer, type KeyRequest, unavailable, type WriteRequest } from '../messages/requests.ts'
import type { Dht } from '../state/dht.ts'
import { bytesOf, positionOf } from '../state/items.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import { isFull, lackOfRoom } from '../state/quota.ts'
import { everyHome, homesOf } from './quorum.ts'

/** A request that moves no more than this is always admitted, so large requests cannot crowd out small ones. */
export const SMALL_BYTES = 16_384

/** Estimates the size of the messages that a request causes. */
export function bytesMovedBy({ state }: Dht, request: KeyRequest): number {
  if (request.type === 'DELETE') return request.key.length
  if (request.type === 'PUT') return request.key.length + request.value.length
  const item = state.items.get(positionOf(request.key))
  return item === undefined ? request.key.length : bytesOf(item)
}

export function overloadRefusal(dht: Dht, request: KeyRequest): Answer | undefined {
  const { state, options } = dht
  if (options.maxPendingBytes === Infinity) return undefined
  const bytes = bytesMovedBy(dht, request)
  if (bytes <= SMALL_BYTES) return undefined
  let pendingBytes = 0
  for (const pending of [...state.operations.values(), ...state.forwards.values()])
    if (pending.bytes > SMALL_BYTES) pendingBytes += pending.bytes
  if (pendingBytes === 0 || pendingBytes + bytes <= options.maxPendingBytes) return undefined
  return unavailable('the node is busy with other large values; try again')
}

/** Refuses a write that this node, or another replica that is up, has no room for. */
export function quotaRefusal(
  dht: Dht,
  request: WriteRequest,
  position: Position,
  siblings: KeptSiblings,
): Answer | undefined {
  const { state } = dht
  const { key } = request
  const level = request.type === 'DELETE' || request.mayUseReserve === true ? 'reserve' : 'quota'
  const lacking = lackOfRoom(dht, position, { key, siblings }, level)
  if (lacking !== undefined) return noRoom(`the ${lacking} of a node that keeps this key is full`)
  if (level === 'reserve' || !state.history.members.keys().some((id) => isFull(state, id))) return undefined

  const before = state.items.get(position)
  if (before !== undefined && bytesOf({ key, siblings }) <= bytesOf(before)) return undefined
  const others = everyHome(homesOf(dht, position, key)).filter(({ id }) => id !== state.identity.id)
  const full = others.find((member) => isFull(state, member.id) && !isDoubtful(dht, member))
  return full === undefined ? undefined : noRoom(`the node at ${full.uri}, which keeps this key, is full`)
}

function noRoom(reason: string): Answer {
  return { status: 507, message: `${reason}: delete data, or add a node` }
}
