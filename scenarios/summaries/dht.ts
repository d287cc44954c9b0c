import { counted } from '../../checks/plain.ts'
import { describeInput, type DhtOperation } from '../../nodes/dht/client.ts'
import { isSettled } from '../../nodes/dht/membership/settle.ts'
import type { DhtState } from '../../nodes/dht/state/state.ts'
import { isTombstone } from '../../nodes/versions/siblings.ts'

/** Describes any node of the DHT for the terminal viewer. The first line is the most important. */
export function dhtNodeWords(state: unknown): readonly string[] {
  const node = state as DhtState | { readonly current?: DhtOperation | null }
  if ('history' in node) return serverWords(node)
  // A scenario may add other nodes, such as a dashboard.
  if (node.current === undefined) return []
  const input = node.current?.input
  return [input === undefined ? 'idle' : describeInput(input)]
}

function serverWords(state: DhtState): readonly string[] {
  const { standing, items, history } = state
  if (standing === 'idle') return ['not in the ring']
  const keys = [...items.values()].filter(({ siblings }) => !isTombstone(siblings)).map(({ key }) => key)
  const clockwise = new Set(history.ring.map(({ owner }) => history.members.get(owner)!.uri))
  const status = standing === 'member' && !isSettled(state) ? 'rebalancing' : standing
  return [
    `${status}, ${counted(keys.length, 'key')}`,
    `ring ${[...clockwise].join(' ')}`,
    ...(keys.length === 0 ? [] : [keys.sort().join(' ')]),
  ]
}
