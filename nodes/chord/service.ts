import { answer } from './state/answers.ts'
import type { Chord } from './state/chord.ts'
import type { Peer } from './messages/identifiers.ts'
import { onJoinRequest } from './ring/joining.ts'
import { onLeaveRequest } from './ring/leaving.ts'
import { beginLookup } from './lookup.ts'
import { type ClientRequest, type Done, isRingCommand, type Put } from './messages/messages.ts'
import { isMember } from './state/neighbours.ts'
import { hold, owns, takesPairs } from './pairs/pairs.ts'
import { placePairs } from './pairs/placement.ts'
import { ask } from './state/requests.ts'
import type { Asker, ChordContext, LookupPurpose, Placement } from './state/state.ts'

/** Client requests. Any member can look up a key's owner and forward the request to it. */
export function onClientRequest(chord: Chord, from: string, { client, serial, command }: ClientRequest): void {
  const { state, ctx } = chord
  const asker = { client, from, serial }
  if (isRingCommand(command)) {
    if (command.node !== state.self.node) answer(ctx, asker, 'busy')
    else if (command.action === 'join') onJoinRequest(chord, asker)
    else onLeaveRequest(chord, asker)
    return
  }
  if (!isMember(state)) {
    answer(ctx, asker, 'busy')
    return
  }
  const { key } = command
  const target = chord.identify(key)
  if (command.action === 'get') beginLookup(chord, target, { type: 'get', asker, key })
  else {
    const pair = { key, place: target, value: command.value, version: serial }
    beginLookup(chord, target, { type: 'put', asker, pair })
  }
}

/** Forwards a request to the key's owner, which may be this node. */
export function passOn(
  chord: Chord,
  purpose: Extract<LookupPurpose, { readonly type: 'put' | 'get' }>,
  owner: Peer,
): void {
  const { asker } = purpose
  ask(
    chord,
    owner,
    (request) =>
      purpose.type === 'put'
        ? { type: 'Put', request, pair: purpose.pair }
        : { type: 'Get', request, key: purpose.key, place: chord.identify(purpose.key) },
    { type: purpose.type, ...asker },
  )
}

/** Relays the owner's reply to the client. */
export function onDone(ctx: ChordContext, asker: Asker, { status, pair }: Done): void {
  const found = pair === null ? null : { value: pair.value, version: pair.version }
  answer(ctx, asker, status === 'ok' ? 'ok' : 'busy', found)
}

/** Handles a write on the key's owner. It succeeds once all replicas have it on disk. */
export function onPut(chord: Chord, from: string, { request, pair }: Put): void {
  const { state, ctx } = chord
  const { self, successors, copies } = state
  const holders = chord.rules.holders([self, ...successors], copies)
  const enough = successors.length >= copies - 1
  if (!takesPairs(state) || !owns(state, pair.place) || !enough) {
    ctx.send(from, { type: 'Done', request, status: 'unavailable', pair: null })
    return
  }
  hold(chord, [pair])
  chord.rules.makeDurable(chord)
  placePairs(chord, [pair], holders.slice(1), { type: 'put', from, request })
}

export function onPutPlaced(ctx: ChordContext, { purpose }: Placement, placed: boolean): void {
  if (purpose.type !== 'put') return
  const status = placed ? 'ok' : 'unavailable'
  ctx.send(purpose.from, { type: 'Done', request: purpose.request, status, pair: null })
}
