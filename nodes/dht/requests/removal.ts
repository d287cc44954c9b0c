import { isDoubtful } from '../membership/doubt.ts'
import type { AdminRequest, Answer } from '../messages/requests.ts'
import type { Dht } from '../state/dht.ts'
import { homesOf, ringsToAsk, seesEverything } from './quorum.ts'

const SOLE_HOLDERS: Answer = {
  status: 409,
  message:
    'the members that are down may hold the only copies of acknowledged writes. Start one of them, or force the removal to give those writes up',
}

/** Refuses to remove a dead member while the dead members are a write quorum for some part of the ring. */
export function removalRefusal(
  dht: Dht,
  { nodeId, force }: Extract<AdminRequest, { type: 'REMOVE' }>,
): Answer | undefined {
  const { state } = dht
  const present = new Map([...state.history.members, ...state.history.leavers])
  const isLive = (id: string): boolean =>
    id === state.identity.id || (present.has(id) && !isDoubtful(dht, present.get(id)!))
  if (force === true || !present.has(nodeId) || isLive(nodeId)) return undefined
  const positions = ringsToAsk(state).flatMap(({ ring }) => ring.map(({ position }) => position))
  const isCovered = (position: string): boolean =>
    seesEverything(state.quorums, homesOf(dht, position, ''), { has: isLive })
  return positions.every(isCovered) ? undefined : SOLE_HOLDERS
}
