import type { DhtState } from '../../nodes/dht/state/state.ts'
import type { NodeId } from '../../sim/machine/machine.ts'

/** The URLs of a ring's members, including those that are still handing over their data. */
export function ringMembers({ history }: DhtState): readonly NodeId[] {
  return [...history.members.values(), ...history.leavers.values()].map(({ uri }) => uri)
}
